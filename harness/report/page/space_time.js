// The events of one window, a row for each (harness/report/space_time.hpp). The rows are a grid, and
// each arrow spans the rows that it passes, so nothing has to be measured when the texts wrap.

const kRowsAtFirst = 50;
const kMinCountedGap = 10;

function shape(tag, attributes, ...children) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

function arrowTips() {
  const tip = (id, orient, d) => shape('marker', {id, orient, markerUnits: 'userSpaceOnUse',
    overflow: 'visible'}, shape('path', {d}));
  return shape('svg', {class: 'tips', 'aria-hidden': 'true'},
    tip('tip-arrived', 'auto', 'M-6 -2.7L0 0L-6 2.7'), tip('tip-lost', '0', 'M-4 -4l8 8m0 -8l-8 8'));
}

class SpaceTime {
  constructor(diagram) {
    this.diagram = diagram;
    this.grid = byId('space-time-rows');
    this.sought = '';
    this.isWhole = diagram.rows.length <= 3 * kRowsAtFirst;
    this.addHeads();
    this.addTools();
    this.render();
  }

  addHeads() {
    const {lanes} = this.diagram;
    const figure = byId('space-time-figure');
    const longest = Math.max(0, ...lanes.map((name) => name.length));
    const [wide, narrow] = [Math.min(56, 400 / lanes.length), Math.min(20, 120 / lanes.length)];
    figure.style.setProperty('--wide-lanes', wide * lanes.length + 'px');
    figure.style.setProperty('--narrow-lanes', narrow * lanes.length + 'px');
    figure.classList.toggle('upright', 7 * longest + 4 > wide);
    // Where the names have no room, the rows still name their nodes.
    figure.classList.toggle('nameless', wide < 12);
    figure.classList.toggle('nameless-if-narrow', narrow < 12);
    byId('space-time-heads').append(...lanes.map((name) => fromRun(name, 'span')));
    figure.append(arrowTips());
  }

  addTools() {
    const {rows} = this.diagram;
    if (this.isWhole) return;
    const field = element('input', {type: 'search', size: 20, spellcheck: 'false'});
    field.addEventListener('input', () => {
      this.sought = field.value.toLowerCase();
      this.render();
    });
    const button = element('button', {type: 'button', 'aria-pressed': 'false', onclick: () => {
      this.isWhole = !this.isWhole;
      button.setAttribute('aria-pressed', String(this.isWhole));
      this.render();
    }}, 'Show ' + plural(rows.length, 'event'));
    byId('space-time-tools').append(button, element('label', {}, 'Find in them ', field));
  }

  isShown(row) {
    if (!this.sought) return this.isWhole || row.rank < kRowsAtFirst;
    return [row.who, row.text, row.note].join(' ').toLowerCase().includes(this.sought);
  }

  render() {
    const parts = [];
    this.shown = [];  // the rows, each with its line of the grid and that of a gap after it
    let hidden = 0;
    const addGap = () => {
      if (hidden < kMinCountedGap) return;
      parts.push(element('div', {class: 'event gap'},
        element('span', {class: 'says'}, '\u2026 ' + plural(hidden, 'event'))));
      hidden = 0;
      if (this.shown.length) this.shown.at(-1).gap = parts.length;
    };
    for (const row of this.diagram.rows) {
      hidden += row.left_out;
      if (!this.isShown(row)) {
        ++hidden;
        continue;
      }
      addGap();
      this.shown.push({...row, line: parts.push(this.rowOf(row, hidden > 0))});
      hidden = 0;
    }
    hidden += this.diagram.left_out_at_end;
    addGap();
    this.end = parts.length + 1;
    this.grid.replaceChildren(...parts, ...this.lanes(),
      ...this.shown.filter((row) => row.lane >= 0).map((row) => this.markOf(row)));
    const {window: [from, to], events} = this.diagram;
    byId('space-time-extent').textContent = `${moment(from, 1e6)} to ${moment(to, 1e6)}: ` +
      (this.shown.length < events ? count(this.shown.length) + ' of ' : '') +
      plural(events, 'event');
  }

  rowOf(row, followsGap) {
    const classes = ['event', 'is-' + row.kind, row.marked && 'marked', followsGap && 'after-gap'];
    return element('div', {class: classes.filter(Boolean).join(' ')},
      element('span', {class: 'when'}, moment(row.at)),
      element('span', {class: 'who'}, fromRun(row.who)),
      element('span', {class: 'says'}, fromRun(row.text),
        row.note ? element('span', {class: 'note'}, ' ', fromRun('(' + row.note + ')')) : null));
  }

  x(lane) { return 100 * (lane + 0.5) / this.diagram.lanes.length + '%'; }

  // Returns a drawing that reaches from one line of the grid to another.
  span(kind, first, last, ...shapes) {
    const svg = shape('svg', {class: kind, 'aria-hidden': 'true'}, ...shapes);
    svg.style.gridRow = first + ' / ' + Math.max(first + 1, last);
    return svg;
  }

  // Returns the line of the first row that is not earlier than `time`, or of the gap before it.
  lineFrom(time) {
    const next = this.shown.findIndex((row) => row.at >= time);
    if (next < 0) return this.end;
    return (this.shown[next].at > time && this.shown[next - 1]?.gap) || this.shown[next].line;
  }

  lanes() {
    const upright = (lane) => shape('line', {x1: this.x(lane), x2: this.x(lane), y2: '100%'});
    const stretches = this.diagram.stretches.flatMap(({lane, phase, begin, end}) => {
      const [first, last] = [this.lineFrom(begin), this.lineFrom(end ?? Infinity)];
      return first < last ? [this.span('phase ' + phase, first, last, upright(lane))] : [];
    });
    return [this.span('lives', 1, this.end, ...this.diagram.lanes.map((_, i) => upright(i))),
      ...stretches];
  }

  markOf(row) {
    const kind = 'is-' + row.kind;
    if (row.sender < 0) {
      return this.span(kind, row.line, row.line, shape('circle', {cx: this.x(row.lane), r: 3}));
    }
    const before = row.sent < row.at ? this.shown.filter((each) => each.at <= row.sent).pop() : row;
    const first = before ? (before.at < row.sent && before.gap) || before.line : 1;
    return this.span('arrow ' + kind + (row.marked ? ' marked' : ''), first, row.line, shape('line',
      {x1: this.x(row.sender), x2: this.x(row.lane), y2: first < row.line ? '100%' : 0}));
  }
}

function showSpaceTime(run) {
  const {title, note, command, diagram} = run.space_time;
  byId('space-time').hidden = !diagram && !note;
  if (title) byId('space-time-title').replaceChildren(fromRun(title));
  byId('space-time-note').append(fromRun(note || ''));
  if (command) byId('space-time-note').after(commandLine(['diagram', command]));
  byId('space-time-drawing').hidden = !diagram;
  if (diagram) new SpaceTime(diagram);
  // Without a failure the whole history is of more interest.
  if (run.verdict !== 'invalid') byId('history').after(byId('space-time'));
}
