// Shows the first screen of a failed run (harness/report/failure_story.hpp). Each step is one row
// of a grid, with its part of the picture and its words, so no label can lie on another one.

const kConditionNames = {down: 'down', paused: 'paused', cut: 'links cut',
  disturbed: 'another fault'};
const kMaxLabelledLanes = 6;
const kMaxLanes = 10;
const kMaxSentence = 320;

// Returns the indices of the lanes to draw. A large cluster shows those of the last steps.
function lanesOf({lanes, steps}) {
  const named = steps.flatMap((step) => step.lanes).reverse().map((name) => lanes.indexOf(name));
  const all = new Set([...named.filter((lane) => lane >= 0), ...lanes.keys()]);
  return [...all].slice(0, kMaxLanes).sort((a, b) => a - b);
}

function stretchOf({condition, leads}) {
  return element('span', {class: `stretch ${condition}${leads ? ' leads' : ''}`});
}

// Returns the part of a message's arrow that lies in this lane, or null if there is none.
function arrowIn(story, step, lane) {
  const [from, to] = step.lanes.map((name) => story.lanes.indexOf(name));
  if (lane < Math.min(from, to) || lane > Math.max(from, to)) return null;
  const part = lane === from ? ' tail' : lane === to ? ' head' : '';
  return element('span', {class: `arrow ${to > from ? 'right' : 'left'}${part}`});
}

function laneCell(story, step, lane) {
  if (step.kind === 'message') {
    return element('span', {class: 'track'}, stretchOf(step.before[lane]),
      stretchOf(step.after[lane]), arrowIn(story, step, lane));
  }
  const isOfCluster = step.kind === 'failure' && !step.lanes.length;
  const isNamed = step.label && (isOfCluster || step.lanes.includes(story.lanes[lane]));
  return element('span', {class: 'track'}, stretchOf(step.before[lane]), stretchOf(step.after[lane]),
    isNamed ? element('span', {class: 'chip'}, fromRun(step.label)) : null);
}

function storyRow(kind, number, time, cells, ...words) {
  return element('li', {class: 'step step-' + kind},
    element('span', {class: 'step-time'}, time),
    element('span', {class: 'tracks', 'aria-hidden': 'true'}, ...cells),
    element('span', {class: 'step-number'}, number), element('span', {class: 'step-words'}, ...words));
}

function stepRows(story, lanes, step, index) {
  const note = (name, text) => (text ? element('span', {class: name}, ...withCode(text)) : null);
  const row = storyRow(step.kind, index + 1, moment(step.at, 1e6),
    lanes.map((lane) => laneCell(story, step, lane)), note('step-text', step.text), ' ',
    note('step-detail', step.detail), ' ', note('step-evidence', step.evidence));
  if (!step.left_out) return [row];
  return [storyRow('gap', '', '', lanes.map(() => element('span', {}, '\u22ee')),
    plural(step.left_out, 'more step')), row];
}

// Names only what the picture has.
function storyLegend({steps, lanes}, drawn) {
  const states = steps.flatMap((step) => [...step.before, ...step.after]);
  const key = (state, name) =>
    element('span', {class: 'key'}, element('span', {class: 'track'}, stretchOf(state)), name);
  const keys = Object.entries(kConditionNames)
    .filter(([condition]) => states.some((state) => state.condition === condition))
    .map(([condition, name]) => key({condition}, name));
  if (states.some((state) => state.leads)) {
    keys.unshift(key({condition: 'well', leads: true}, 'last seen as leader'));
  }
  const notes = ['Time goes down, and is not to scale.'];
  if (steps.some((step) => step.kind === 'operation') && !lanes.includes('clients')) {
    notes.push('An operation "at n1" was answered by n1; "via n1" names the node of its client.');
  }
  if (drawn < lanes.length) notes.push(`${drawn} of ${lanes.length} lanes are drawn.`);
  return element('div', {class: 'legend'}, ...keys, element('span', {}, notes.join(' ')));
}

// Returns "etcd 3.5.0 · workload register · scenario bridge · pre-vote=on".
function subjectOf(run) {
  const {target, workload, scenario, seed, settings} =
    Object.fromEntries([...run.facts, ...run.about]);
  return [target, 'workload ' + workload, scenario ? 'scenario ' + scenario : 'seed ' + seed,
    ...(settings === 'none' ? [] : [settings])].join(' \u00b7 ');
}

// A reason may end with whole lines of a log, which would push the picture off the screen.
function sentenceOf(run) {
  const text = headlineOf(run);
  if (text.length <= kMaxSentence) return [fromRun(text)];
  return [fromRun(text.slice(0, kMaxSentence - 40).replace(/[ ,][^ ,]*$/, '')), ' \u2026 ',
    element('a', {href: '#checkers'}, 'Read all of it')];
}

function showStory(run) {
  const {story} = run;
  if (!story) return;
  document.querySelector('h1').replaceChildren(fromRun(story.title));
  byId('verdict').before(element('p', {id: 'subject'}, fromRun(subjectOf(run))));
  byId('verdict').after(element('p', {id: 'sentence'}, ...sentenceOf(run)));
  byId('counterexample-title').textContent = 'Evidence';
  const lanes = lanesOf(story);
  const heads = storyRow('heads', '', '', lanes.map((lane) => fromRun(story.lanes[lane])),
    'What led there');
  byId('facts').before(element('figure', {id: 'steps', style: '--count:' + lanes.length,
    class: lanes.length > kMaxLabelledLanes ? 'crowded' : null},
  element('ol', {}, heads, ...story.steps.flatMap((step, i) => stepRows(story, lanes, step, i))),
  storyLegend(story, lanes.length)));
  byId('about-facts').before(byId('facts'));
}
