// The top: what was decided, about what, and how to see it again.

const kChecksOfTheTest = ['complete', 'stats'];

// Of a valid run: how much was found to be right.
function nothingWrong(run) {
  const ops = run.ops_by_outcome.reduce((sum, row) => sum + row.ok + row.fail + row.info, 0);
  const faults = run.faults.length ? ', through ' + plural(run.faults.length, 'fault') : '';
  return 'nothing wrong in ' + plural(ops, 'operation') + faults;
}

function headlineOf(run) {
  const text = String(run.headline || run.verdict);
  const said = run.verdict.toUpperCase();  // by the badge, already
  if (text === said && run.verdict === 'valid') return nothingWrong(run);
  return text.startsWith(said + ':') ? text.slice(said.length + 1).trim() : text;
}

function showVerdict(run) {
  byId('verdict').append(badge(run.verdict),
    element('h1', {}, fromRun(headlineOf(run))));
  document.documentElement.dataset.verdict = run.verdict;
}

// What the system was held to, without the checks of the test itself.
function promisesChecked(run) {
  const names = run.checks.map((each) => each.checker);
  const promises = names.filter((name) => !kChecksOfTheTest.includes(name));
  return (promises.length ? promises : names).join(', ');
}

function showFacts(run) {
  const facts = run.facts.map(([name, value]) => [name, value]);
  if (run.failure) {
    const key = run.keys[run.failure.key];
    const isLong = run.failure.at >= 1e7;  // then milliseconds are enough
    const first = [['at', isLong ? moment(run.failure.at, 1e6) : moment(run.failure.at)]];
    if (run.failure.fault) first.push(['last fault', run.failure.fault]);
    if (key !== undefined && run.failure.key > 0) first.unshift(['failing key', key]);
    facts.unshift(...first);
  } else if (Number.isFinite(run.failed_at)) {
    facts.unshift(['at', moment(run.failed_at, 1e6)]);
  }
  if (run.verdict === 'valid' && run.checks?.length) facts.push(['checked', promisesChecked(run)]);
  byId('facts').append(...terms(facts));
  byId('caution').hidden = !run.caution;
  byId('caution').append(fromRun(run.caution || ''));
  const about = [...run.about];
  if (run.name !== run.file) about.push(['run', run.name]);
  byId('about-facts').append(...terms(about));
}

function copyButton(name, command) {
  const button = element('button', {type: 'button', title: visible(command),
    'aria-label': 'Copy the command: ' + visible(name)}, 'Copy');
  button.addEventListener('click', () => copy(String(command), button));
  return button;
}

function commandLine([name, command]) {
  return element('div', {class: 'command'}, element('span', {class: 'name'}, visible(name)),
    element('code', {dir: 'ltr'}, ...commandWords(command)), copyButton(name, command));
}

function showCommands(run) {
  byId('commands').append(...run.commands.slice(0, 1).map(commandLine));
  byId('about-commands').append(...run.commands.slice(1).map(commandLine));
}

// Sections with nothing to show are left out, here and in the page.
function showContents() {
  for (const section of document.querySelectorAll('main > section')) {
    if (section.hidden) continue;
    const title = section.querySelector('h2').textContent;
    byId('contents').append(element('a', {href: '#' + section.id}, title));
  }
  const first = byId('contents').firstElementChild;
  const skip = document.querySelector('.skip');
  skip.setAttribute('href', first.getAttribute('href'));
  skip.textContent = 'Skip to: ' + first.textContent;
}

function showOperations(run) {
  const rows = run.ops_by_outcome.map((row) => {
    const all = row.ok + row.fail + row.info;
    const cell = (n) => count(n);
    const share = all ? (100 * row.ok / all).toFixed(1) + '%' : '\u2013';
    return [fromRun(row.f), cell(row.ok), cell(row.fail), cell(row.info), count(all), share];
  });
  if (!rows.length) {
    byId('operations-table').append(element('p', {class: 'none'}, 'No operation was invoked.'));
    return;
  }
  const sum = (name) => run.ops_by_outcome.reduce((total, row) => total + row[name], 0);
  const [ok, fail, info] = Object.keys(kOutcomeSigns).map(sum);
  const all = ok + fail + info;
  if (rows.length > 1) {
    rows.push(['all', count(ok), count(fail), count(info), count(all),
      all ? (100 * ok / all).toFixed(1) + '%' : '\u2013']);
  }
  byId('operations-table').append(table('Operations by function and outcome',
    ['function', '\u2713 ok', '\u2717 fail', '? info', 'all', 'share ok'], rows));
}
