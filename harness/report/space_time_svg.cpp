// Draws a SpaceTime. From left to right each row has its time, the lanes, who did it, and its text.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "harness/report/junit.hpp"
#include "harness/report/label_room.hpp"
#include "harness/report/space_time.hpp"
#include "harness/report/space_time_style.hpp"
#include "harness/report/svg_shapes.hpp"

namespace faultline {
namespace {

class SpaceTimeDrawing {
 public:
  explicit SpaceTimeDrawing(const SpaceTime& diagram) : diagram_(diagram) {
    std::size_t name = 0;
    std::size_t who = 0;
    std::size_t text = kMinColumns;
    for (const std::string& lane : diagram.lanes) name = std::max(name, lane.size());
    for (const SpaceTime::Row& row : diagram.rows) {
      who = std::max(who, row.who.size());
      text = std::max(text, label_of(row).size());
    }
    const auto lanes = static_cast<double>(std::max<std::size_t>(1, diagram.lanes.size()));
    lane_width_ = std::clamp(kAllLanes / lanes, kLineHeight, kMaxLane);
    has_upright_heads_ = width_of(name) + 4 > lane_width_;
    who_x_ = kFirstLane + lanes * lane_width_ + 8;
    text_x_ = who_x_ + width_of(who + 1);
    text_width_ = width_of(std::min(text, kMaxColumns) + 1);
    width_ = text_x_ + text_width_ + kEdge;
    top_ = has_upright_heads_ ? 68 + width_of(name) : 82;
    bottom_ = top_;
  }

  std::string svg() && {
    for (const SpaceTime::Row& row : diagram_.rows) add_row(row);
    add_gap(diagram_.left_out_at_end);
    add_lanes();
    for (std::size_t i = 0; i < diagram_.rows.size(); ++i) add_shape(i);
    double y = bottom_ + 8;
    for (const std::string& line : LabelRoom::wrapped(kLegend, width_ - 2 * kEdge, kCharacter)) {
      texts_ += svg_text("note", {kEdge, y += kLineHeight}, line);
    }
    const std::string title = LabelRoom::shortened(diagram_.title, 0.65 * (width_ - 2 * kEdge));
    return fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {0:.0f} {1:.0f}" width="{0:.0f}" )"
        R"(height="{1:.0f}" role="img"><title>{2}</title>)"
        "\n{3}{4}{5}{6}\n{7}\n{8}{9}</svg>\n",
        width_, y + kEdge, xml_text(diagram_.title), kSpaceTimeStyle,
        svg_box("paper", {0, 0}, width_, y + kEdge), svg_text("title", {kEdge, 26}, title),
        svg_text("note", {kEdge, 46}, diagram_.extent()), backs_, shapes_, texts_);
  }

 private:
  static constexpr double kCharacter = 6.65;  // the width of one at 11 px
  static constexpr double kLineHeight = 14;
  static constexpr double kPadding = 2;  // above and below the text of a row
  static constexpr double kEdge = 16;
  static constexpr double kFirstLane = 108;
  static constexpr double kMaxLane = 56;
  static constexpr double kAllLanes = 400;
  static constexpr std::size_t kMinColumns = 60;
  static constexpr std::size_t kMaxColumns = 100;
  static constexpr std::size_t kMinCounted = 10;  // A gap of so many events has a row.
  static constexpr const char* kLegend =
      "Each event has a row; time goes down, and is not to scale. An arrow begins where its "
      "message was sent, and ends in the message's row; a cross means that it was lost. A lane is "
      "thick while its node leads, striped while it is paused, and dotted while it is down. Rows "
      "with a yellow background show the failure or its cause. A dashed line stands for events "
      "that are left out.";

  static double width_of(std::size_t characters) {
    return kCharacter * static_cast<double>(characters);
  }
  static std::string label_of(const SpaceTime::Row& row) {
    return row.note.empty() ? row.text : fmt::format("{} ({})", row.text, row.note);
  }
  double x_of(int lane) const { return kFirstLane + (lane + 0.5) * lane_width_; }

  // These return the height of the last row up to `time`, and of the first row from `time` on. A
  // time that lies in a gap with a row of its own has the height of that.
  double y_until(Time time) const {
    const auto next = std::ranges::upper_bound(diagram_.rows, time, {}, &SpaceTime::Row::at);
    const auto rows = static_cast<std::size_t>(next - diagram_.rows.begin());
    if (rows == 0) return top_;
    return diagram_.rows[rows - 1].at < time ? y_of_gap(rows).value_or(middles_[rows - 1])
                                             : middles_[rows - 1];
  }
  double y_from(Time time) const {
    const auto next = std::ranges::lower_bound(diagram_.rows, time, {}, &SpaceTime::Row::at);
    const auto row = static_cast<std::size_t>(next - diagram_.rows.begin());
    if (row == middles_.size()) return bottom_;
    return next->at > time ? y_of_gap(row).value_or(middles_[row]) : middles_[row];
  }
  std::optional<double> y_of_gap(std::size_t next_row) const {
    if (next_row == middles_.size() || diagram_.rows[next_row].left_out < kMinCounted) return {};
    return middles_[next_row] - kLineHeight - 2 * kPadding;
  }

  void add_gap(std::size_t events) {
    if (events == 0) return;
    shapes_ += svg_line("gap", {kEdge, bottom_}, {width_ - kEdge, bottom_});
    if (events < kMinCounted) return;
    texts_ +=
        svg_text("note", {text_x_, bottom_ + kLineHeight - 1}, fmt::format("… {} events", events));
    bottom_ += kLineHeight + 2 * kPadding;
  }

  void add_row(const SpaceTime::Row& row) {
    add_gap(row.left_out);
    const auto lines = LabelRoom::wrapped(label_of(row), text_width_, kCharacter);
    const double height = kLineHeight * static_cast<double>(lines.size()) + 2 * kPadding;
    if (row.marked || middles_.size() % 2 == 0) {
      backs_ +=
          svg_box(row.marked ? "marked" : "stripe", {kEdge / 2, bottom_}, width_ - kEdge, height);
    }
    middles_.push_back(bottom_ + kPadding + kLineHeight / 2);
    double base = bottom_ + kLineHeight - 1;
    texts_ += fmt::format(R"(<g class="{}">)", to_string(row.kind));
    texts_ +=
        svg_text("at", {kFirstLane - 4, base}, fmt::format("{:.6f} s", to_seconds(row.at)), "end");
    texts_ += svg_text("who", {who_x_, base}, row.who);
    for (const std::string& line : lines) {
      texts_ += svg_text("label", {text_x_, base}, line);
      base += kLineHeight;
    }
    texts_ += "</g>\n";
    bottom_ += height;
  }

  void add_lanes() {
    int lane = 0;
    for (const std::string& name : diagram_.lanes) {
      const double x = x_of(lane++);
      shapes_ += svg_line("life", {x, top_}, {x, bottom_});
      texts_ += has_upright_heads_
                    ? fmt::format(R"x(<g transform="translate({:.1f} {:.1f})rotate(-90)">{}</g>)x",
                                  x + 4, top_ - 6, svg_text("head", {0, 0}, name))
                    : svg_text("head", {x, top_ - 6}, name, "middle");
    }
    for (const NodeStates::Stretch& stretch : diagram_.stretches) {
      const double x = x_of(stretch.node);
      shapes_ +=
          svg_line(to_string(stretch.phase), {x, y_from(stretch.begin)}, {x, y_from(stretch.end)});
    }
  }

  void add_shape(std::size_t index) {
    const SpaceTime::Row& row = diagram_.rows[index];
    if (row.lane == SpaceTime::kNoLane) return;
    const Point at{x_of(row.lane), middles_[index]};
    shapes_ += fmt::format(R"(<g class="{}">)", to_string(row.kind));
    if (row.sender == SpaceTime::kNoLane) {
      shapes_ += fmt::format(R"(<circle class="dot" cx="{:.1f}" cy="{:.1f}" r="3"/>)", at.x, at.y);
    } else {
      const Point from{x_of(row.sender), row.sent < row.at ? y_until(row.sent) : at.y};
      shapes_ += fmt::format(R"(<path class="arrow" d="M{:.1f} {:.1f}L{:.1f} {:.1f}{}"/>)", from.x,
                             from.y, at.x, at.y, tip_of(row, from, at));
    }
    shapes_ += "</g>\n";
  }

  // Returns the commands of a path that is at `to`, for the head of an arrow or a cross.
  static std::string tip_of(const SpaceTime::Row& row, Point from, Point to) {
    constexpr double kBarb = 7;
    constexpr double kSpread = 0.4;  // in radians
    if (row.kind == SpaceTime::Kind::lost) return "m-4 -4l8 8m0 -8l-8 8";
    const double back = std::atan2(from.y - to.y, from.x - to.x);
    std::string tip;
    for (const double angle : {back - kSpread, back + kSpread}) {
      tip += fmt::format("M{:.1f} {:.1f}l{:.1f} {:.1f}", to.x, to.y, kBarb * std::cos(angle),
                         kBarb * std::sin(angle));
    }
    return tip;
  }

  const SpaceTime& diagram_;
  double lane_width_ = 0;
  bool has_upright_heads_ = false;
  double who_x_ = 0;
  double text_x_ = 0;
  double text_width_ = 0;
  double width_ = 0;
  double top_ = 0;
  double bottom_ = 0;            // of the rows so far
  std::vector<double> middles_;  // by row: the height of the middle of its first line
  // The three layers, from the lowest.
  std::string backs_;
  std::string shapes_;
  std::string texts_;
};

}  // namespace

std::string space_time_svg(const SpaceTime& diagram) {
  return SpaceTimeDrawing(diagram).svg();
}

}  // namespace faultline
