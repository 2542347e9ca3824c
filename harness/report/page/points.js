// The points that a run or a campaign reached, the rarest first, and the faults that hit them.

const kMostPointRows = 500;

function isHit(point) {
  return Object.keys(point.hits).length > 0;
}

// Returns "kill-before ×2, eio".
function hitsOf(point) {
  const hits = Object.entries(point.hits).map(([fault, times]) => element('span', {class: 'word'},
    visible(fault) + (times > 1 ? '\u00a0\u00d7' + count(times) : '')));
  if (!hits.length) return element('span', {class: 'none'}, 'not hit');
  return element('span', {}, ...hits.flatMap((hit, i) => [i ? ', ' : '', hit]));
}

function pointsTable(caption, points, runs) {
  const ofRuns = (cell) => (runs > 1 ? [cell] : []);
  const rows = points.slice(0, kMostPointRows).map((point) =>
    [fromRun(point.name, 'code'), ...ofRuns(count(point.runs)), count(point.slots),
      count(point.times), hitsOf(point), fromRun(point.id, 'code')]);
  const more = points.length - rows.length;
  return element('div', {class: 'points'},
    table(caption, ['point', ...ofRuns('runs'), 'occasions', 'calls', 'hit by', 'id'], rows),
    more ? element('p', {class: 'note'}, plural(more, 'common point') + ' not shown.') : null);
}

function pointsReached(points) {
  return `${plural(points.length, 'point')} reached, ${count(points.filter(isHit).length)} hit`;
}

// Nodes start seldom, so the points of a start would hide the other rare ones.
function pointsOf({runs, points}) {
  const isOfStart = (point) => / .* starting$/s.test(point.name);
  const starting = points.filter(isOfStart);
  const running = points.filter((point) => !isOfStart(point));
  const inRuns = runs > 1 ? ', in ' + plural(runs, 'run') : '';
  const parts = [element('p', {}, pointsReached(points) + inRuns + '.')];
  if (running.length) parts.push(pointsTable('Points of running nodes', running, runs));
  if (starting.length) {
    parts.push(element('details', {open: !running.length},
      element('summary', {}, 'While nodes were starting: ' + pointsReached(starting)),
      pointsTable('Points of starting nodes', starting, runs)));
  }
  return parts;
}

// Each group has the points of one run, or of all runs of the combination that it names.
function showPoints(groups) {
  byId('points').hidden = !groups.length;
  byId('points-note').append('A point is one operation of a node on a file or a connection. The ' +
    'rarest come first; all calls within the same quarter of a second are one occasion.');
  for (const group of groups) {
    if (group.cell) byId('points-list').append(element('h3', {}, fromRun(group.cell)));
    byId('points-list').append(...pointsOf(group));
  }
}

function showStrikes(faults) {
  const strikes = faults.filter((fault) => fault.f === 'strike');
  if (!strikes.length) return;
  byId('points').hidden = false;
  byId('points-list').append(element('h3', {}, 'Faults at points'),
    table('Faults at points', ['time', 'what happened'],
      strikes.map((strike) => [moment(strike.from, 1e6), fromRun(strike.what)])));
}
