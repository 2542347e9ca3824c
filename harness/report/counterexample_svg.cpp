#include "harness/report/counterexample_svg.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "harness/core/tools/time_text.hpp"
#include "harness/report/counterexample_layout.hpp"
#include "harness/report/counterexample_style.hpp"
#include "harness/report/junit.hpp"
#include "harness/report/label_room.hpp"
#include "harness/report/story_view.hpp"
#include "harness/report/svg_shapes.hpp"

namespace faultline {
namespace {

constexpr double kLane = 46;  // high
constexpr double kBar = 16;   // high
constexpr double kLine = 16;  // of text
constexpr double kEdge = 14;
constexpr double kLeast = 640;  // wide
constexpr double kLeastStory = 340;
constexpr double kTitle = 18;       // a line of it, high
constexpr double kHeading = 12;     // high, besides its lines
constexpr std::size_t kFaults = 6;  // rows of them
constexpr std::size_t kFaultsOfStory = 4;
constexpr double kTelephone = 360;  // wide

std::string precise_seconds(Time time) {
  return fmt::format("{:.6f} s", to_seconds(time));
}

class Drawing {
 public:
  enum class Kind { everything, story, story_alone };  // the last with its heading elsewhere

  Drawing(const CounterexampleView& view, const std::vector<RunPage::Fault>& faults,
          const OperationTable& table, Kind kind, std::vector<std::string> more = {})
      : view_(view),
        table_(table),
        kind_(kind),
        more_(std::move(more)),
        layout_(lay_out(view, lane_names() + 2 * kEdge,
                        kind == Kind::everything ? BarWidth::tight : BarWidth::label)) {
    width_ = std::max(kind == Kind::everything ? kLeast : kLeastStory, layout_.right + kEdge);
    choose_faults(faults);
    if (kind != Kind::story_alone) {
      heading_ = kTitle * static_cast<double>(named().size()) + kHeading;
    }
    if (kind == Kind::story) heading_ += kLine * static_cast<double>(said().size());
    // Without states after each step there is no row for them.
    const bool is_story = kind != Kind::everything;
    states_y_ = heading_ + (is_story ? 4 : 22) + kLine * static_cast<double>(rows_);
    top_ = states_y_ + (is_story ? -2 : 14);
    bottom_ = top_ + kLane * static_cast<double>(layout_.lanes.size());
  }

  std::string svg() {
    draw_faults();
    draw_lanes();
    draw_axis();
    for (const auto& bar : layout_.bars) draw_bar(bar);
    draw_path();
    for (const auto& bar : layout_.bars) draw_label(bar);
    double end = draw_notes();
    for (const std::string& text : more_) end = paragraph("more", end + 4, text);
    return head(end) + body_ + "</svg>\n";
  }

 private:
  using Bar = CounterexampleLayout::Bar;
  struct Shown {
    const RunPage::Fault* fault;
    double from;
    double to;
    std::optional<std::size_t> row;       // of the first line of its label
    std::vector<std::string> label = {};  // in lines
  };

  // "process 3 → n4", or as the file calls it: "ann (3)".
  std::string lane_name(const CounterexampleView::Operation& operation) const {
    constexpr double kMost = 110;
    const std::string node = table_.node_of(operation.process);
    const std::string name = table_.name_of(operation.process, operation.invoked);
    return LabelRoom::shortened(name, kMost) + (node.empty() ? "" : " → " + node);
  }

  double lane_names() const {
    double width = 0;
    for (const auto& operation : view_.around) {
      width = std::max(width, 1.1 * LabelRoom::width(lane_name(operation)));
    }
    return width;
  }

  // Of everything as many labels as there is room for, the latest first; of a story all.
  void choose_faults(const std::vector<RunPage::Fault>& faults) {
    constexpr std::size_t kLinesOfStrike = 5;
    std::vector<double> used(kFaults, width_ - kEdge + 4);  // by row: where the next label begins
    const std::size_t most = kind_ == Kind::everything ? SIZE_MAX : kFaultsOfStory;
    const auto [chosen, omitted] = faults_between(layout_.times, faults, most);
    omitted_ = omitted;
    for (auto each = chosen.rbegin(); each != chosen.rend(); ++each) {
      const RunPage::Fault* const fault = *each;
      Shown shown{fault, std::max(layout_.left, layout_.x(fault->from)), layout_.x(fault->to), {}};
      const std::string text = "⚡ " + fault->text();
      if (kind_ != Kind::everything) {  // rows of its own, and whole
        shown.label = beside(shown.from, text, fault->node.empty() ? 2 : kLinesOfStrike);
        shown.row = rows_ + shown.label.size() - 1;
      }
      for (std::size_t row = 0; kind_ == Kind::everything && row < kFaults && !shown.row; ++row) {
        if (used[row] - shown.from < 90) continue;
        shown.row = row;
        shown.label = {LabelRoom::shortened(text, used[row] - 8 - shown.from)};
        used[row] = shown.from;
      }
      if (shown.row) rows_ = std::max(rows_, *shown.row + 1);
      faults_.push_back(std::move(shown));
    }
  }

  // A label right of where its fault begins, for which the drawing may grow as wide as a telephone;
  // if need be in several lines, or, without room for these, in one that will begin further left.
  std::vector<std::string> beside(double from, const std::string& text, std::size_t max_lines) {
    const double wanted = from + 4 + LabelRoom::width(text) + kEdge;
    if (wanted <= kTelephone) width_ = std::max(width_, wanted);
    const double room = width_ - kEdge - from - 4;
    auto lines = LabelRoom::wrapped(text, room, LabelRoom::kCharacter);
    const auto fits = [&](const std::string& line) { return LabelRoom::width(line) <= room; };
    if (lines.size() <= max_lines && std::ranges::all_of(lines, fits)) return lines;
    return {LabelRoom::shortened(text, width_ - 2 * kEdge)};
  }

  void add(const std::string& shape) { body_ += shape + "\n"; }

  std::string head(double height) const {
    return fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {0:.0f} {1:.0f}" width="{0:.0f}" )"
        R"(height="{1:.0f}" role="group" aria-labelledby="counterexample-heading">)"
        "\n<title id=\"counterexample-heading\">{2}</title>\n<desc>{3}</desc>\n"
        "{4}<defs>"
        R"x(<pattern id="fault" width="7" height="7" patternUnits="userSpaceOnUse" )x"
        R"x(patternTransform="rotate(45)"><rect class="haze" width="7" height="7"/>)x"
        R"x(<path class="hatch" d="M0 0V7"/></pattern>)x"
        R"x(<pattern id="bad" width="5" height="5" patternUnits="userSpaceOnUse" )x"
        R"x(patternTransform="rotate(-45)"><rect class="bad-back" width="5" height="5"/>)x"
        R"x(<path class="bad-line" d="M0 0V5"/></pattern>)x"
        "</defs>\n{5}\n{6}\n",
        width_, height, xml_text(name()), xml_text(view_.sentence), kCounterexampleStyle,
        svg_box("paper", {0, 0}, width_, height), title());
  }

  // The sentence, in lines.
  std::vector<std::string> said() const {
    constexpr double kSaid = 7.3;  // a character of it
    return LabelRoom::wrapped("✗ " + view_.sentence + ".", width_ - 2 * kEdge, kSaid);
  }

  std::string name() const {
    return view_.heading.empty() ? "What went wrong" : "Not linearizable: " + view_.heading;
  }

  // What it is about, in lines.
  std::vector<std::string> named() const {
    constexpr double kLarger = 1.5;  // than other text
    const double room = width_ - 2 * kEdge;
    auto lines = LabelRoom::wrapped(name(), room, kLarger * LabelRoom::kCharacter);
    for (std::string& line : lines) line = LabelRoom::shortened(line, room / kLarger);
    return lines;
  }

  std::string title() const {
    if (kind_ == Kind::story_alone) return "";
    std::string text;
    double y = 24 - kTitle;
    for (const std::string& line : named()) text += svg_text("title", {kEdge, y += kTitle}, line);
    if (kind_ == Kind::everything) return text;
    for (const std::string& line : said()) text += svg_text("say", {kEdge, y += kLine}, line);
    return text;
  }

  void draw_faults() {
    for (const auto& [fault, from, to, row, label] : faults_) {
      const double top =
          row ? heading_ + 14 + kLine * static_cast<double>(rows_ - 1 - *row) : states_y_;
      const std::string what =
          fmt::format("{}, {} to {}", fault->exact(), precise_seconds(fault->from),
                      fault->to == kNever ? std::string("the end") : precise_seconds(fault->to));
      add(svg_box("band", {from, top - 10}, std::max(3.0, to - from), bottom_ - top + 10, what));
      add(svg_line("edge", {from, top - 10}, {from, bottom_}));
      double y = top;
      for (const std::string& line : label) {
        const double last = width_ - kEdge - LabelRoom::width(line);
        add(svg_text("fault", {std::min(from + 4, last), y}, line));
        y += kLine;
      }
    }
  }

  double middle(std::size_t lane) const { return top_ + kLane * (static_cast<double>(lane) + 0.7); }

  void draw_lanes() {
    if (!layout_.points.empty()) add(svg_text("note", {kEdge, states_y_}, "state after"));
    for (std::size_t lane = 0; lane < layout_.lanes.size(); ++lane) {
      const double y = middle(lane);
      const auto bar = std::ranges::find(layout_.bars, lane, &Bar::lane);
      add(svg_text("lane", {kEdge, y + 4}, lane_name(bar->operation)));
      add(svg_line("rail", {layout_.left - 6, y}, {width_ - kEdge, y}));
    }
  }

  // Times of beginnings, the failing one's before the others.
  void draw_axis() {
    LabelRoom room;
    std::vector<Time> begins;
    for (const Bar& bar : layout_.bars) begins.push_back(bar.operation.begin);
    const TimeText times(begins, view_.end);
    for (const bool failing : {true, false}) {
      for (const Bar& bar : layout_.bars) {
        if (bar.failing != failing) continue;
        const std::string text =
            view_.timed ? times.of(bar.operation.begin) : fmt::format("line {}", line_of(bar));
        if (!room.take({bar.begin - 4, bottom_ + 14}, text + "  ")) continue;
        add(svg_line("tick", {bar.begin, middle(bar.lane) + kBar / 2}, {bar.begin, bottom_ + 4}));
        add(svg_text("at", {bar.begin, bottom_ + 14}, text));
      }
    }
  }

  std::size_t line_of(const Bar& bar) const {
    const std::size_t row = table_.row_at(bar.operation.invoked);
    return row < table_.rows.size() ? table_.rows[row].line : bar.operation.invoked + 2;
  }

  const CounterexampleLayout::Point* point_of(const Bar& bar) const {
    const auto point = std::find_if(layout_.points.begin(), layout_.points.end(),
                                    [&](const auto& p) { return &layout_.bars[p.bar] == &bar; });
    return point == layout_.points.end() ? nullptr : &*point;
  }

  // What is said of it when the pointer or the focus is on it.
  std::string told(const Bar& bar) const {
    const auto& operation = bar.operation;
    std::string text = fmt::format("{} by process {}, ", operation.label, operation.process);
    const std::string node = table_.node_of(operation.process);
    if (!node.empty()) text += fmt::format("whose own node is {}, ", node);
    if (view_.timed) {
      text += fmt::format("{} to {}, ", precise_seconds(operation.begin),
                          bar.is_open() ? "the end" : precise_seconds(operation.end));
    }
    text += fmt::format("line {} of the history", line_of(bar));
    if (bar.is_open()) text += "; its outcome is not known";
    if (bar.failing) return text + "; it cannot be placed: " + view_.sentence;
    if (const auto* point = point_of(bar)) {
      const std::size_t number = view_.linearized - view_.path.size() + point->step + 1;
      text += fmt::format("; number {} of the linearization, state after it: {}", number,
                          view_.path[point->step].state);
    }
    if (bar.in_core) text += "; one of the few that show the violation";
    return text;
  }

  void draw_bar(const Bar& bar) {
    const double y = middle(bar.lane);
    const bool plain = bar.on_path || kind_ != Kind::everything;
    const std::string css = fmt::format("bar{}{}",
                                        bar.failing ? " bad"
                                        : plain     ? ""
                                                    : " off",
                                        bar.in_core ? " core" : "");
    const double end = bar.is_open() ? bar.end - 12 : bar.end;
    std::string shape = svg_box(css, {bar.begin, y - kBar / 2}, end - bar.begin, kBar);
    if (bar.is_open()) {
      shape += fmt::format(R"(<path class="{}" d="M{:.1f} {:.1f}l8 {:.1f}l-8 {:.1f}"/>)", css, end,
                           y - kBar / 2, kBar / 2, kBar / 2);
    }
    add(fmt::format(R"(<g class="op{}" data-op="{}" tabindex="0"><title>{}</title>{}</g>)",
                    bar.failing ? " bad" : "", table_.row_at(bar.operation.invoked),
                    xml_text(told(bar)), shape));
  }

  void draw_label(const Bar& bar) {
    const double y = middle(bar.lane) - kBar / 2 - (bar.failing ? 7 : 4);  // Its border is wider.
    const std::string label = (bar.failing ? "✗ " : "") + bar.operation.label;
    add(svg_text(bar.failing ? "never" : "label", {bar.begin, y}, label));
  }

  void draw_path() {
    if (layout_.points.empty()) return;
    std::string path = fmt::format("M{:.1f} {:.1f}", layout_.left - 6, states_y_ + 6);
    for (const auto& point : layout_.points) {
      path += fmt::format("L{:.1f} {:.1f}", point.x, middle(layout_.bars[point.bar].lane));
    }
    for (const auto& point : layout_.points) {
      add(svg_line("drop", {point.x, states_y_ + 4},
                   {point.x, middle(layout_.bars[point.bar].lane)}));
    }
    add(fmt::format(R"(<path class="path" d="{}"/>)", path));
    for (const auto& point : layout_.points) {
      add(fmt::format(R"(<circle class="dot" cx="{:.1f}" cy="{:.1f}" r="4"/>)", point.x,
                      middle(layout_.bars[point.bar].lane)));
      add(svg_text("state", {point.x, states_y_}, point.state, "middle"));
    }
  }

  // What the signs mean, and of everything the sentence. Returns where it ends.
  double draw_notes() {
    double y = bottom_ + (kind_ == Kind::everything ? 42 : 34);
    const auto say = [&](std::string_view text) { y = paragraph("note", y, text); };
    if (kind_ != Kind::everything) {
      if (view_.cause) say(view_.cause->text);
      say(signs_of_story());
      return y;
    }
    for (const std::string& line : said()) {
      add(svg_text("say", {kEdge, y}, line));
      y += kLine;
    }
    if (view_.cause) say(view_.cause->text);
    y += 4;
    if (view_.linearized > 0) {
      say(
          fmt::format("The green path is the end of the longest linearization found, {} of {} "
                      "operations: the point of each is where it takes effect, above it the state "
                      "after it.",
                      view_.linearized, view_.counted));
    }
    if (!view_.unused.empty()) say(view_.unused);
    say(sign_of_nodes() +
        "Hatched red, ✗: it cannot be placed. Dashed: not part of the path. Thick border: one of "
        "the few operations that show the violation. Arrow: its outcome is not known. Hatched "
        "columns, ⚡: faults. The order of events is exact, distances are not.");
    return y;
  }

  // Returns where it ends.
  double paragraph(const char* css, double y, std::string_view text) {
    for (const std::string& line :
         LabelRoom::wrapped(text, width_ - 2 * kEdge, LabelRoom::kCharacter)) {
      add(svg_text(css, {kEdge, y}, line));
      y += kLine;
    }
    return y;
  }

  std::string sign_of_nodes() const {
    const std::string node = table_.node_of(layout_.lanes.front());
    return node.empty()
               ? ""
               : fmt::format("→ {}: the client's own node; another may have answered for it. ",
                             node);
  }

  std::string signs_of_story() const {
    std::string text = sign_of_nodes();
    const auto is_open = [](const Bar& bar) { return bar.is_open(); };
    if (std::ranges::any_of(layout_.bars, is_open)) text += "Arrow: its outcome is not known. ";
    const std::size_t all = faults_.size() + omitted_;
    const auto few = omitted_ > 0 ? fmt::format(", the first and the last of {}", all) : "";
    if (!faults_.empty()) text += "Hatched columns, ⚡: faults" + few + ". ";
    return text + "The order of events is exact, distances are not.";
  }

  const CounterexampleView& view_;
  const OperationTable& table_;
  const Kind kind_;
  const std::vector<std::string> more_;
  const CounterexampleLayout layout_;
  std::vector<Shown> faults_;
  std::size_t omitted_ = 0;  // faults in that time that are not drawn
  std::size_t rows_ = 0;
  double width_ = 0;
  double heading_ = 0;  // where it ends
  double states_y_ = 0;
  double top_ = 0;
  double bottom_ = 0;
  std::string body_;
};

}  // namespace

std::string story_svg(const CounterexampleView& view, const std::vector<RunPage::Fault>& faults,
                      const OperationTable& table, Heading heading,
                      const std::vector<std::string>& more) {
  if (!view.story) return Drawing(view, faults, table, Drawing::Kind::everything, more).svg();
  const auto kind = heading == Heading::shown ? Drawing::Kind::story : Drawing::Kind::story_alone;
  const CounterexampleView story = view_of_story(view);
  return Drawing(story, faults, table, kind, more).svg();
}

std::string counterexample_svg(const CounterexampleView& view,
                               const std::vector<RunPage::Fault>& faults,
                               const OperationTable& table) {
  return Drawing(view, faults, table, Drawing::Kind::everything).svg();
}

}  // namespace faultline
