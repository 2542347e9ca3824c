#include "harness/report/transaction_svg.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/report/counterexample_style.hpp"
#include "harness/report/junit.hpp"
#include "harness/report/svg_shapes.hpp"

namespace faultline {
namespace {

constexpr double kLeft = 40;
constexpr double kWidth = 690;
constexpr double kInside = 10;
constexpr double kArrow = 26;       // from the left of the boxes to the arrows between them
constexpr double kReturn = 18;      // where the way back to the first one goes up
constexpr double kLineHeight = 15;  // of texts

// The page's style sheet defines the colours.
constexpr const char* kTransactionStyle = R"(<style>
.anomaly{padding:10px 12px}.name{font-weight:600;margin-bottom:8px}
.op{display:flex;gap:10px;padding:5px 10px;border:1px solid var(--accent);background:var(--sunk);
font:12px/1.4 var(--mono)}.op>:first-child{flex:none;font-weight:700}.op>bdi{min-width:0}
.step{position:relative;padding:6px 0 6px 40px}
.cycle .step::before{content:"\2193";position:absolute;left:13px;color:var(--warn);font-weight:700}
.again{padding-left:11px;font:700 12px var(--mono);color:var(--quiet)}
</style>)";

bool forms_cycle(const TransactionAnomaly& anomaly) {
  return anomaly.steps.size() == anomaly.transactions.size() && anomaly.transactions.size() > 1;
}

class TransactionDrawing {
 public:
  TransactionDrawing(const TransactionAnomaly& anomaly, const OperationTable& table)
      : anomaly_(anomaly), table_(table) {}

  std::string run() {
    y_ = kLineHeight + 8;
    body_ += svg_text("title", {kLeft, y_}, anomaly_.name);
    y_ += 12;
    const bool is_cycle = forms_cycle(anomaly_);
    double first = 0;
    for (std::size_t i = 0; i < anomaly_.transactions.size(); ++i) {
      const double middle = box(i);
      if (i == 0) first = middle;
      if (!is_cycle) continue;
      const bool is_last = i + 1 == anomaly_.transactions.size();
      if (is_last) {
        way_back(middle, first);
        say(anomaly_.steps[i]);
      } else {
        const double top = y_;
        say(anomaly_.steps[i]);
        arrow({kLeft + kArrow, top}, {kLeft + kArrow, y_});
      }
    }
    if (!is_cycle) {
      for (const TransactionAnomaly::Step& step : anomaly_.steps) say(step);
    }
    return fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {0:.0f} {1:.0f}" width="{0:.0f}" )"
        R"(height="{1:.0f}" role="img" aria-label="{2}">)"
        "\n{3}{4}{5}</svg>\n",
        kLeft + kWidth + 10, y_ + 10, "Transactions, and why each came before the next",
        kCounterexampleStyle, svg_box("paper", {0, 0}, kLeft + kWidth + 10, y_ + 10), body_);
  }

 private:
  // Returns the middle of its height.
  double box(std::size_t i) {
    constexpr double kName = 30;
    constexpr double kLane = 6.7;  // the width of a character at 11 px
    const auto lines =
        LabelRoom::wrapped(anomaly_.transactions[i].text, kWidth - kName - 2 * kInside, kLane);
    const double height =
        kLineHeight * static_cast<double>(std::max<std::size_t>(1, lines.size())) + 10;
    body_ += fmt::format(R"(<g class="op" data-op="{}">)",
                         table_.row_at(anomaly_.transactions[i].invoked));
    body_ += svg_box("bar", {kLeft, y_}, kWidth, height, anomaly_.transactions[i].text);
    body_ += svg_text("say", {kLeft + kInside, y_ + kLineHeight + 1}, fmt::format("T{}", i + 1));
    double base = y_ + kLineHeight + 1;
    for (const std::string& line : lines) {
      body_ += svg_text("lane", {kLeft + kInside + kName, base}, line);
      base += kLineHeight;
    }
    body_ += "</g>";
    const double middle = y_ + height / 2;
    y_ += height;
    return middle;
  }

  // Why, beside an arrow.
  void say(const TransactionAnomaly::Step& step) {
    constexpr double kSay = 7.3;  // wide, at 12 px
    y_ += 6;
    for (const std::string& line : LabelRoom::wrapped(step.why, kWidth - kArrow - 20, kSay)) {
      y_ += kLineHeight;
      body_ += svg_text("say", {kLeft + kArrow + 14, y_}, line);
    }
    y_ += 12;
  }

  void arrow(Point from, Point to) {
    body_ += svg_line("edge", from, to);
    body_ += svg_line("edge", {to.x - 4, to.y - 7}, to);
    body_ += svg_line("edge", {to.x + 4, to.y - 7}, to);
  }

  void way_back(double from, double to) {
    body_ += svg_line("edge", {kLeft, from}, {kReturn, from});
    body_ += svg_line("edge", {kReturn, from}, {kReturn, to});
    body_ += svg_line("edge", {kReturn, to}, {kLeft, to});
    body_ += svg_line("edge", {kLeft - 7, to - 4}, {kLeft, to});
    body_ += svg_line("edge", {kLeft - 7, to + 4}, {kLeft, to});
  }

  const TransactionAnomaly& anomaly_;
  const OperationTable& table_;
  std::string body_;
  double y_ = 0;
};

}  // namespace

std::string transaction_svg(const TransactionAnomaly& anomaly, const OperationTable& table) {
  return TransactionDrawing(anomaly, table).run();
}

std::string transaction_html(const TransactionAnomaly& anomaly, const OperationTable& table) {
  const bool is_cycle = forms_cycle(anomaly);
  std::string html =
      fmt::format(R"({}<div class="anomaly{}"><div class="name">{}</div>)", kTransactionStyle,
                  is_cycle ? " cycle" : "", xml_text(anomaly.name));
  const auto say = [&](const TransactionAnomaly::Step& step) {
    html += fmt::format(R"(<div class="step"><bdi>{}</bdi></div>)", xml_text(step.why));
  };
  for (std::size_t i = 0; i < anomaly.transactions.size(); ++i) {
    const TransactionAnomaly::Transaction& transaction = anomaly.transactions[i];
    html += fmt::format(R"(<div class="op" data-op="{}"><span>T{}</span><bdi>{}</bdi></div>)",
                        table.row_at(transaction.invoked), i + 1, xml_text(transaction.text));
    if (is_cycle) say(anomaly.steps[i]);
  }
  if (is_cycle) return html + R"(<div class="again">T1 again</div></div>)";
  for (const TransactionAnomaly::Step& step : anomaly.steps) say(step);
  return html + "</div>";
}

}  // namespace faultline
