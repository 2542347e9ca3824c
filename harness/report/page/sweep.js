// The sweep of a campaign: its coverage, and a grid of the classes of points and the faults.

// Shows "3/8" for the cases that were tried. It leads to the worst stored run, if there is one.
function squareOf(square) {
  if (!square) return '';
  const state = square.invalid ? 'invalid' : square.undecided ? 'unknown' :
    square.tried === square.cases ? 'valid' : square.tried ? 'begun' : 'untried';
  const title = `${square.tried} of ${plural(square.cases, 'case')} tried, ` +
    `${square.invalid} invalid, ${square.undecided} unknown`;
  const sign = {invalid: ` \u2717${square.invalid}`, unknown: ` ?${square.undecided}`}[state] ?? '';
  const link = square.link ? {href: square.link.split('/').map(encodeURIComponent).join('/')} : {};
  return element(square.link ? 'a' : 'span', {class: 'square square-' + state, title, ...link},
    `${square.tried}/${square.cases}${sign}`);
}

const kMeters = {scenarios: 'scenarios were played', cases: 'cases were tried',
  points: 'points were struck', classes: 'classes of points were struck',
  holds: 'places in the code had a hold',
  crashes: 'classes that change a file had a kill or a power failure'};
const kSquareNames = {invalid: '\u2717 cases that failed', unknown: '? no verdict', valid: 'all passed',
  begun: 'partly tried', untried: 'not tried'};

function showCoverage({shares, facts, undecided}) {
  for (const [name, words] of Object.entries(kMeters)) {
    const [done, all] = shares[name];
    if (!all) continue;
    byId('sweep-meters').append(element('div', {},
      element('strong', {}, `${count(done)} of ${count(all)}`),
      share({valid: done, missing: Math.max(0, all - done)}), element('div', {class: 'note'}, words)));
  }
  const gaps = facts.filter(([name]) => !Object.hasOwn(kMeters, name) && name !== 'faults');
  if (undecided) gaps.push(['unknown', `${plural(undecided, 'case')} ended without a verdict`]);
  if (!gaps.length) return;
  byId('sweep-facts').append(element('h3', {}, 'Not covered'),
    element('dl', {class: 'rows'}, ...terms(gaps)));
}

function showSweep({sweep}) {
  byId('sweep').hidden = !sweep;
  if (!sweep) return;
  showCoverage(sweep);
  byId('points-note').after(element('p', {class: 'note'},
    'This list can have more points than the sweep, which does not strike during sequels or final checks.'));
  const rows = Object.entries(sweep.grid);
  if (!rows.length) return;
  const faults = [...new Set(rows.flatMap(([, row]) => Object.keys(row)))].sort();
  const hasFailed = ([, row]) => Object.values(row).some((square) => square.invalid);
  rows.sort((a, b) => hasFailed(b) - hasFailed(a));
  byId('sweep-grid').append(element('h3', {}, 'Points and faults'),
    element('p', {class: 'note'}, 'Each square says how many of its cases were tried. ' +
      'A click on a failure opens its report.'),
    element('div', {class: 'legend'}, ...Object.entries(kSquareNames).map(([state, name]) =>
      element('span', {class: 'square square-' + state}, name))));
  byId('sweep-grid').append(table('Cases by class of points and fault',
    ['class of points', ...faults], rows.map(([name, row]) =>
      [fromRun(name, 'code'), ...faults.map((fault) => squareOf(row[fault]))])));
}
