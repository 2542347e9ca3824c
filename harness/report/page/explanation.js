// What `faultline explain` found (harness/report/explanation.hpp): the story, the share of failing
// futures over time, and the nearest run that passes.

function storyLine({time, kind, actor, text, evidence}, label) {
  const classes = 'is-' + kind + (evidence ? ' proven' : '');
  return element('li', {class: classes}, element('span', {class: 'when'}, moment(time)),
    element('span', {class: 'who'}, label || '', fromRun(actor)),
    element('span', {class: 'says'}, fromRun(text),
      evidence ? element('span', {class: 'evidence'}, fromRun(evidence)) : null));
}

function drawFutures(charts, chart, curves, rise) {
  const x = (t) => charts.within(chart, t);
  const y = scaleOf([0, 1], [chart.height - kMargin.bottom, kMargin.top], (share) => share,
    () => [0, 0.5, 1], (share) => 100 * share + '%');
  if (rise) {
    chart.root.append('rect').attr('class', 'rise').attr('x', x(rise.from) - 3)
      .attr('width', x(rise.to) - x(rise.from) + 6)
      .attr('y', y(1) - 6).attr('height', y(0) - y(1) + 6);
  }
  charts.left(chart, y);
  for (const {kind, samples} of curves) {
    const points = samples.map(({time, failed, tried}) => [x(time), y(failed / tried)]);
    charts.line(chart, kind, points);
    charts.dots(chart, 'samples ' + kind, points);
  }
}

// The axis has only the time in which futures were tried, and the finding.
function spanOf(curves, failedAt) {
  const times = curves.flatMap(({samples}) => samples.map(({time}) => time));
  const [first, last] = [Math.min(...times), Math.max(...times, failedAt ?? 0)];
  const margin = Math.max(1e6, (last - first) / 20);
  return {begin: Math.max(0, first - margin), end: last + margin};
}

function showFutures(explanation, charts) {
  const curves = [['ok', 'without further faults', explanation.curve],
    ['info', 'with all messages lost for a while', explanation.blackout_curve ?? []]]
    .map(([kind, name, all]) => ({kind, name, samples: all.filter(({tried}) => tried > 0)}))
    .filter(({samples}) => samples.length > 1);
  byId('futures').hidden = !curves.length;
  if (!curves.length) return;
  const reading = ({samples}, t) => {
    const {time, failed, tried} =
      samples.reduce((a, b) => (Math.abs(b.time - t) < Math.abs(a.time - t) ? b : a));
    return `${failed} of ${tried} from ${moment(time, 1e6)}`;
  };
  charts.add(byId('futures'), {
    title: 'futures that fail', height: 140, span: spanOf(curves, charts.run.failed_at),
    label: 'The share of other futures that fail, by the time at which they leave the run',
    draw: (chart) => drawFutures(charts, chart, curves, explanation.rise),
    read: (t) => curves.map((curve) => reading(curve, t)).join('; '),
  });
  byId('futures').append(
    element('div', {class: 'legend'}, ...curves.map(({kind, name}) => sample(kind, name))),
    element('p', {class: 'help'}, 'Each dot stands for futures that leave the run at that time. ' +
      'Their share rises most in the yellow band. Faults are hatched; the red line is the finding.'));
}

function showPassingRun({change, verdict, command, differences}) {
  const label = (isFailing) => element('span', {class: isFailing ? 'only failing' : 'only passing'},
    isFailing ? 'failing ' : 'passing ');
  byId('passing').hidden = false;
  byId('passing').append(element('p', {}, badge(verdict), ' ', fromRun(change)),
    commandLine(['repeat', command]));
  if (!differences.length) return;
  byId('passing').append(element('p', {}, 'These are the first lines that only one run has:'),
    element('ol', {class: 'lines'},
      ...differences.map((each) => storyLine(each, label(each.in_failing_run)))));
}

function showExplanation(run, charts) {
  const {explanation, unexplained} = run;
  if (unexplained?.note) byId('unexplained').append(element('p', {}, fromRun(unexplained.note)));
  if (unexplained?.command) byId('unexplained').append(commandLine(['explain', unexplained.command]));
  if (!explanation) return;
  byId('cause').hidden = false;
  byId('cause-summary').append(fromRun(explanation.summary));
  byId('story').append(...explanation.story.map((line) => storyLine(line)));
  byId('cause-notes').append(fromRun(explanation.notes.join(' ')));
  showFutures(explanation, charts);
  if (explanation.passing) showPassingRun(explanation.passing);
}
