// The page of a campaign: what came of its runs, which of them failed, and what they covered.

const kStates = ['invalid', 'unknown', 'missing', 'valid'];  // the worst first

function stateName(state) {
  return state === 'missing' ? 'not run' : state;
}

// How many runs ended how, as a bar; the numbers stand beside it.
function share(counts) {
  const parts = kStates.filter((state) => counts[state]).map((state) =>
    element('i', {class: state, style: 'flex-grow:' + counts[state]}));
  return element('span', {class: 'share', 'aria-hidden': 'true'}, ...parts);
}

// "12.3 s", "25 min", "7.5 h"
function longTime(seconds) {
  if (seconds < 120) return duration(seconds * 1e9);
  if (seconds < 7200) return Math.round(seconds / 60) + '\u202fmin';
  return (seconds / 3600).toFixed(1) + '\u202fh';
}

// Returns "12 runs/s", or "2.5 runs/min" if that would be less than one.
function rate(number, seconds, things) {
  const [size, unit] = [[1, 's'], [60, 'min']].find(([each]) => number * each >= seconds) ?? [3600, 'h'];
  const each = number * size / seconds;
  return `${count(each < 10 ? each.toPrecision(2) : Math.round(each))} ${things}/${unit}`;
}

function someSeeds(text) {
  const most = 20;
  const ranges = text.split(',');
  return ranges.slice(0, most).join(', ') + (ranges.length > most ? ', \u2026' : '');
}

function factsOf({summary, seconds, seeds}) {
  const facts = [['runs', count(summary.runs)], ['combinations', count(summary.cells.length)],
    ['seeds', someSeeds(seeds)], ['operations', count(summary.ops)]];
  if (seconds > 0) {
    facts.push(['time', longTime(seconds)], ['speed', rate(summary.runs, seconds, 'runs') + ', ' +
      rate(summary.ops, seconds, 'ops')]);
  }
  return facts;
}

function testedAnswer({summary, tested, untested, code, left_out: leftOut}) {
  const lines = code?.files.length ? `, ${percentOf(partOf(code.files))} of the lines` : '';
  const gaps = untested.length + leftOut.length + (summary.missing ? 1 : 0);
  return [plural(summary.runs, 'run') + lines,
    tested[0][1] + '.' + (gaps ? ' Some things were not tested.' : '')];
}

function showTested({summary, tested, untested, left_out: leftOut}) {
  const gaps = [...untested];
  if (summary.missing && !summary.sweep) gaps.push(['runs', plural(summary.missing, 'planned run')]);
  if (leftOut.length) gaps.push(['combinations', `${count(leftOut.length)} were left out`]);
  byId('tested-list').append(...terms(tested));
  byId('untested-list').append(...terms(gaps));
  byId('untested-title').hidden = !gaps.length;
}

function showAnswers(campaign) {
  const answer = (question, section, [headline, sentence]) =>
    element(section ? 'a' : 'div', {href: section}, question,
      element('strong', {}, fromRun(headline)), fromRun(sentence));
  const bugs = campaign.causes.some((cause) => cause.verdict === 'invalid') ? '#causes' : null;
  byId('facts').before(element('div', {id: 'answers'},
    answer('Which bugs are there?', bugs, bugsAnswer(campaign)),
    answer('What do the failing runs share?', bugs, sharedAnswer(campaign)),
    answer('What was tested?', '#tested', testedAnswer(campaign)),
    answer('What should you do next?', null, ['The next step', campaign.next])));
}

function showValues({values}) {
  byId('values').hidden = !Object.keys(values).length;
  byId('values-list').append(...terms(Object.entries(values)));
}

// The name of a cell, and the seeds of it that are not valid.
function cellName(cell) {
  const name = element('div', {class: 'cell'}, fromRun(cell.cell), share(cell));
  for (const state of ['invalid', 'unknown', 'missing']) {
    const seeds = cell[state + '-seeds'];
    if (!seeds) continue;
    name.append(element('div', {class: 'note'}, stateName(state) + ': seed ' + someSeeds(seeds)));
  }
  return name;
}

function showCells({summary, commands_of_cells: commands, left_out: leftOut}) {
  const seen = kStates.filter((state) => state !== 'missing' || summary.missing);
  const worst = (cell) => kStates.findIndex((state) => cell[state]);
  const order = summary.cells.map((cell, i) => [worst(cell), i]);
  order.sort(([a, i], [b, j]) => a - b || i - j);
  const rows = order.map(([, i]) => {
    const cell = summary.cells[i];
    return [cellName(cell), ...seen.map((state) => count(cell[state])), count(cell.ops),
      longTime(cell.seconds), copyButton('run ' + cell.cell, commands[i])];
  });
  byId('cells-table').append(table('Results by combination',
    ['combination', ...seen.map(stateName), 'ops', 'run time', 'command'], rows));
  byId('cells-swarm').hidden = !summary.cells.some((cell) => / swarm\b/.test(cell.cell));
  if (!leftOut.length) return;
  byId('cells-left-out').append(element('details', {},
    element('summary', {}, plural(leftOut.length, 'combination') + ' left out'),
    element('dl', {}, ...terms(leftOut))));
}

function showFaults({summary, coverage}) {
  const {runs, faults, without_faults: without, nodes, unjudged = []} = coverage;
  byId('operations').hidden = !runs;
  if (!runs) {
    byId('faults-note').append('Faults and operations were not counted in these runs.');
    return;
  }
  const sizes = nodes.map(([size, times]) => plural(size, 'node') + ' in ' + plural(times, 'run'));
  const part = runs < summary.runs ? 'Counted in ' + count(runs) + ' of ' +
    plural(summary.runs, 'run') + '. ' : '';
  byId('faults-note').append(part + 'Size of the cluster: ' + sizes.join(', ') + '.');
  const percent = (n) => (100 * n / runs).toFixed(0) + '%';
  const rows = faults.map((fault) => [fromRun(fault.name), count(fault.times), count(fault.runs),
    percent(fault.runs), count(fault.invalid)]);
  if (without) rows.push(['no fault', '\u2013', count(without), percent(without), '\u2013']);
  const heads = ['fault', 'times', 'runs', 'share of runs', 'invalid runs'];
  const seen = summary.invalid ? heads.length : heads.length - 1;
  byId('faults-table').append(table('Faults injected', heads.slice(0, seen),
    rows.map((row) => row.slice(0, seen))));
  for (const line of unjudged) {
    byId('faults-table').append(element('p', {}, 'Rules of the protocol, ', fromRun(line, 'span')));
  }
}

// Draws a line from the origin through the points, in a frame that ends at these two values.
function lineChart(points, right, top, label) {
  const svg = (tag, attributes) => {
    const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
    for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
    return made;
  };
  const [width, height] = [480, 80];
  const corners = [[0, 0], ...points].map(([x, y]) =>
    (width * x / right).toFixed(1) + ',' + (height * (1 - y / top)).toFixed(1));
  const chart = svg('svg', {viewBox: `-1 -1 ${width + 2} ${height + 2}`, class: 'growth',
    role: 'img', 'aria-label': label});
  chart.append(svg('rect', {width, height}), svg('polyline', {points: corners.join(' ')}));
  return chart;
}

// Of a guided campaign: how many different outcomes of assertions it had reached after each run.
function showGrowth({growth}) {
  const [runs, most] = growth.at(-1) ?? [0, 0];
  byId('growth').hidden = !most;
  if (!most) return;
  const half = growth.find(([, sum]) => 2 * sum >= most)[0];
  byId('growth-note').append('By the assertions of their nodes, the runs reached ' + count(most) +
    ' different things, half of them within ' + plural(half, 'run') + '.');
  byId('growth-chart').append(lineChart(growth, runs, most, 'different things reached, by runs done'));
}

function showSlowest({slowest}) {
  byId('slowest').hidden = !slowest.length;
  byId('slowest-table').append(table('Slowest runs', ['run', 'run time', 'ops', 'command'],
    slowest.map((run) => [runName(run), longTime(run.seconds), count(run.ops),
      copyButton('repeat ' + run.name, run.repeat)])));
}

// Whoever tries a known bug wants to see that it is found.
function cautionOf({failures, more_failures: more}) {
  const invalid = failures.filter((run) => run.verdict === 'invalid');
  const isExpected = invalid.length > 0 && !more && invalid.every((run) => / --bug /.test(run.repeat));
  return isExpected ? 'This is expected: all runs that are invalid had a known bug, --bug.' : '';
}

function showCampaign() {
  const campaign = JSON.parse(byId('run').textContent);
  campaign.caution = campaign.caution || cautionOf(campaign);
  showVerdict(campaign);
  if (campaign.system) byId('verdict').querySelector('h1').prepend(fromRun(campaign.system), ': ');
  // A full bar would make a sweep look complete, and its own section has bars for its progress.
  if (!campaign.sweep) byId('verdict').after(share(campaign.summary));
  showFacts({...campaign, facts: factsOf(campaign)});
  showCommands(campaign);
  showAnswers(campaign);
  showCauses(campaign);
  showFailures(campaign);
  showTested(campaign);
  showCode(campaign);
  showCells(campaign);
  showSweep(campaign);
  showValues(campaign);
  showFaults(campaign);
  showPoints(campaign.points);
  showGrowth(campaign);
  showOperations(campaign);
  showSlowest(campaign);
  showContents();
}

window.faultline = {ready: false, trouble: []};  // for tests
try {
  showCampaign();
  window.faultline.ready = true;
} catch (error) {
  window.faultline.trouble.push(error.message);
  byId('trouble').hidden = false;
  byId('trouble').append('This page cannot be shown. ' + visible(error.message));
}
