// The sweep of a campaign: its coverage, and a grid of the classes of points and the faults.

// Shows "3/8" for the cases that were tried. It leads to the worst stored run, if there is one.
function squareOf(square) {
  if (!square) return '';
  const state = square.invalid ? 'invalid' : square.undecided ? 'unknown' :
    square.tried === square.cases ? 'valid' : square.tried ? 'begun' : 'untried';
  const title = `${square.tried} of ${plural(square.cases, 'case')} tried, ` +
    `${square.invalid} invalid, ${square.undecided} unknown`;
  const sign = {invalid: '\u2717\u00a0', unknown: '?\u00a0'}[state] ?? '';
  const link = square.link ? {href: square.link.split('/').map(encodeURIComponent).join('/')} : {};
  return element(square.link ? 'a' : 'span', {class: 'square square-' + state, title, ...link},
    `${sign}${square.tried}/${square.cases}`);
}

function showSweep({sweep}) {
  byId('sweep').hidden = !sweep;
  if (!sweep) return;
  byId('sweep-facts').append(element('dl', {}, ...terms(sweep.facts)));
  const rows = Object.entries(sweep.grid);
  if (!rows.length) return;
  const faults = [...new Set(rows.flatMap(([, row]) => Object.keys(row)))].sort();
  const hasFailed = ([, row]) => Object.values(row).some((square) => square.invalid);
  rows.sort((a, b) => hasFailed(b) - hasFailed(a));
  byId('sweep-grid').append(table('Cases by class of points and fault',
    ['class of points', ...faults], rows.map(([name, row]) =>
      [fromRun(name, 'code'), ...faults.map((fault) => squareOf(row[fault]))])));
}
