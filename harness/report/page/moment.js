// Shows the cluster at a moment that the reader chooses (harness/report/cluster_view.hpp). It says
// only what the run has recorded, so a dash stands for what is not known.

const kMaxDrawnNodes = 12;
const kMaxListed = 10;

// Returns how many of the items, which are in order of time, are not later than `t`.
function countUntil(length, timeOf, t) {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (timeOf(middle) <= t) low = middle + 1;
    else high = middle;
  }
  return low;
}

// Returns the command that opens the debugger, or null if the run has none. At a step of the story,
// the debugger stops before the node answers or sends, which is earlier than the step's time.
function debugCommand({cluster}, at, step) {
  if (!cluster?.debug) return null;
  return `${cluster.debug} ${step ? `--line ${step}` : `--at ${(at / 1e9).toFixed(6)}`}`;
}

class Moment {
  constructor(run) {
    this.run = run;
    this.cluster = run.cluster;
    this.ops = null;
    this.steps = run.story?.steps ?? [];
    const lines = this.cluster.progress.split('\n').slice(0, -1);
    const progress = lines.map((line) => line.split(' ').map(Number));
    this.progress = this.cluster.nodes.map((_, i) => progress.filter(([node]) => node === i));
    // whether anything is known of terms, logs and commits
    this.knows = [2, 3, 4].map((column) => progress.some((each) => each[column] >= 0));
    const times = [...this.steps, ...this.cluster.changes, ...run.leaders].map((each) => each.at);
    this.stops = [...new Set(times)].sort((a, b) => a - b);
    this.end = Math.max(run.end, this.stops.at(-1) ?? 0);
    this.addTools();
    this.go(this.steps.at(-1)?.at ?? run.failed_at ?? 0);
  }

  addTools() {
    this.slider = element('input', {type: 'range', min: 0, max: 2000, 'aria-label': 'Time',
      oninput: () => this.go(Math.round(this.slider.value / 2000 * this.end))});
    const button = (name, find) =>
      element('button', {type: 'button', onclick: () => this.go(find() ?? this.now)}, name);
    byId('moment-tools').append(
      button('Previous event', () => this.stops.findLast((t) => t < this.now)),
      button('Next event', () => this.stops.find((t) => t > this.now)),
      this.slider, element('output', {id: 'moment-time'}));
  }

  setOps(ops) {
    this.ops = ops;
    this.go(this.now);
  }

  // Returns what is known of each node, and the links that are cut.
  stateAt(t) {
    const {nodes, changes, down, progress_until: until} = this.cluster;
    const change = changes[countUntil(changes.length, (i) => changes[i].at, t) - 1];
    const lasts = (from, to) => from <= t && t < (to ?? Infinity);
    // The story knows when a node crashed, but the history only when that was noticed.
    const step = this.steps.findLast((one) => one.at === t);
    const states = nodes.map((name, i) => {
      const isDown = down.some(([node, from, to]) => node === i && lasts(from, to)) ||
        step?.after[this.run.story.lanes.indexOf(name)]?.condition === 'down';
      const condition = isDown ? 'down' : change?.conditions[i] ?? 'well';
      const runs = condition !== 'down' && condition !== 'paused';
      const leads = runs && this.run.leaders.find((l) => l.node === name && lasts(l.at, l.to));
      const own = condition !== 'down' && t < (until ?? Infinity) ? this.progress[i] : [];
      const [, , term, log, commit] = own[countUntil(own.length, (k) => own[k][1], t) - 1] ?? [];
      return {name, condition, leads: Boolean(leads), term: leads?.term ?? term,
        log: log >= 0 ? Math.max(log, commit) : log, commit};
    });
    return {states, cut: (change?.cut ?? []).filter((ends) => ends.every((end) => nodes[end]))};
  }

  go(t) {
    this.now = t;
    this.slider.value = 2000 * t / (this.end || 1);
    byId('moment-time').textContent = moment(t);
    const here = this.steps.flatMap((step, i) => (step.at === t ? [{...step, number: i + 1}] : []));
    byId('moment-step').replaceChildren(
      ...withCode(here.map((step) => `Step ${step.number}: ${step.text}.`).join(' ')));
    const {states, cut} = this.stateAt(t);
    byId('moment-view').replaceChildren(...this.picture(states, cut), this.table(states),
      element('div', {id: 'moment-lists'}, ...this.list('Links that are cut', this.links(cut)),
        ...this.list('Faults and changes not yet undone', this.faults(t)),
        ...this.list('Open operations', this.openOperations(t)),
        ...this.list('Some messages on their way', this.messages(t))));
    const command = debugCommand(this.run, t, here.at(-1)?.number);
    byId('moment-debug').replaceChildren(...(command ? [commandLine(['debug', command])] : []));
  }

  picture(states, cut) {
    if (states.length < 2 || states.length > kMaxDrawnNodes) return [];
    const places = states.map((_, i) => 2 * Math.PI * i / states.length)
      .map((angle) => [120 + 85 * Math.sin(angle), 115 - 85 * Math.cos(angle)]);
    const isCut = (a, b) => cut.some((ends) => ends.includes(a) && ends.includes(b));
    const links = places.flatMap(([x1, y1], a) => places.slice(0, a).map(([x2, y2], b) =>
      shape('line', {x1, y1, x2, y2, class: isCut(a, b) ? 'cut' : ''})));
    const nodes = states.map(({name, condition, leads}, i) => shape('g',
      {class: condition + (leads ? ' leads' : ''), transform: `translate(${places[i]})`},
      shape('circle', {r: 19}), shape('text', {y: 4}, visible(name).slice(0, 5))));
    return [shape('svg', {id: 'moment-picture', viewBox: '0 0 240 220', 'aria-hidden': 'true'},
      ...links, ...nodes)];
  }

  // It has only the columns of which the run knows something.
  table(states) {
    const {traced} = this.cluster;
    const [hasTerms, hasLogs, hasCommits] = this.knows;
    const number = (value) => (value !== null && value >= 0 ? count(value) : '\u2013');
    const columns = [
      ['node', true, (s) => fromRun(s.name)],
      ['state', true, (s) => kConditionNames[s.condition] ?? (traced ? 'up' : 'no known fault')],
      ['role', this.run.leaders.length, (s) => (s.leads ? 'leader' : '')],
      ['term', hasTerms || this.run.leaders.some((l) => l.term), (s) => number(s.term)],
      ['log, at least', hasLogs, (s) => number(s.log)],
      ['committed, at least', hasCommits, (s) => number(s.commit)],
    ].filter(([, isKnown]) => isKnown);
    return table('The nodes at this moment', columns.map(([name]) => name),
      states.map((state) => columns.map(([, , cell]) => cell(state))));
  }

  list(title, items) {
    if (!items.length) return [];
    const shown = items.slice(0, kMaxListed).map((text) => element('li', {}, fromRun(text)));
    if (items.length > kMaxListed) {
      shown.push(element('li', {class: 'note'}, 'and ' + count(items.length - kMaxListed) + ' more'));
    }
    return [element('h3', {}, title), element('ul', {}, ...shown)];
  }

  links(cut) {
    const {nodes} = this.cluster;
    const all = new Set(cut.map(String));
    const words = cut.flatMap(([from, to]) => {
      if (!all.has(String([to, from]))) return [`${nodes[from]} \u2192 ${nodes[to]}`];
      return from < to ? [`${nodes[from]} \u2194 ${nodes[to]}`] : [];
    });
    return words.length ? [words.join(', ')] : [];
  }

  faults(t) {
    return this.run.faults.filter(({from, to}) => from <= t && t < (to ?? Infinity))
      .map((fault) => `${fault.text}, since ${moment(fault.from, 1e6)}`);
  }

  // An operation with an unknown outcome counts only until its client has given up.
  openOperations(t) {
    const {ops} = this;
    const open = [];
    for (let i = ops ? countUntil(ops.count, (k) => ops.start[k], t) : 0; i-- > 0;) {
      if (ops.start[i] < t && t <= ops.end[i]) open.push(i);
    }
    return open.map((i, position) => {
      if (position >= kMaxListed) return '';
      const key = ops.key[i] > 0 ? ', key ' + ops.keyName(i) : '';
      const end = ops.end[i] === Infinity ? 'never ends'
        : `ends as ${kOutcomes[ops.outcome(i)]} at ${moment(ops.end[i], 1e6)}`;
      return `process ${ops.processName(i)}: ${ops.label(i)}${key} (${end})`;
    });
  }

  messages(t) {
    return (this.run.space_time.diagram?.rows ?? [])
      .filter((row) => row.sender >= 0 && row.sent <= t && t < row.at)
      .map((row) => `${row.who}: ${row.text}${row.kind === 'lost' ? ' (will be lost)' : ''}`);
  }
}

// The keyboard reaches the same through the buttons of the section.
function addStepTools(run, view) {
  const rows = document.querySelectorAll('#steps .step:not(.step-heads,.step-gap) .step-words');
  rows.forEach((words, i) => {
    const {at} = run.story.steps[i];
    const button = (name, title, onclick) =>
      element('button', {type: 'button', tabindex: '-1', title, onclick}, name);
    const command = debugCommand(run, at, i + 1);
    words.prepend(element('span', {class: 'step-tools'},
      button('Cluster', 'Show the cluster at this step', () => {
        view.go(at);
        byId('moment').scrollIntoView();
      }),
      command && button('Debug', 'Copy: ' + visible(command),
        (event) => copy(command, event.target))));
  });
}

// Returns null if the page is of a history that has no nodes.
function showMoment(run) {
  byId('moment').hidden = !run.cluster?.nodes.length;
  if (byId('moment').hidden) return null;
  const view = new Moment(run);
  addStepTools(run, view);
  if (run.verdict !== 'invalid') byId('history').after(byId('moment'));
  return view;
}
