// Shows the failures of a campaign: which bugs there are, what their runs share, and each failed run.

// Returns the name of a run, with a link if the run is stored.
function runName(run) {
  const name = element('span', {}, ...withCode(run.name + ', ' + run.cell));
  if (!run.link) return name;
  return element('a', {href: run.link.split('/').map(encodeURIComponent).join('/')}, name);
}

function repeatLine(run) {
  return commandLine(run.replay ? ['replay', run.replay] : ['repeat', run.repeat]);
}

function traitName([name, value]) {
  return name + (name.startsWith('--set ') ? '=' : name.startsWith('--') ? ' ' : ': ') + value;
}

function sharedBy(cause) {
  if (!cause.shared.length) {
    return element('p', {class: 'note'}, 'So far, no option or fault stands out in these runs.');
  }
  return table('What these runs share', ['these runs share', 'failing', 'valid'],
    cause.shared.map((trait) => {
      const [failing, validWith, valid] = trait.slice(2).map(count);
      return [fromRun(traitName(trait), 'code'), `${failing} of ${failing}`,
        `${validWith} of ${valid}`];
    }));
}

function shortTest(test) {
  if (!test) return null;
  return element('details', {open: true},
    element('summary', {}, 'The short test, which failed in ', fromRun(test.rate)),
    element('pre', {dir: 'ltr'}, visibleLines(test.text)), commandLine(['test', test.command]));
}

function bugCard(cause, index) {
  const title = cause.verdict === 'invalid' ? `${index + 1}. ${cause.kind || 'violation'}` : 'no verdict';
  const also = cause.also.length ? element('details', {},
    element('summary', {}, 'It also shows as ' + plural(cause.also.length, 'other finding')),
    ...cause.also.map((line) => element('div', {class: 'note'}, fromRun(line)))) : null;
  return element('article', {class: 'bug ' + cause.verdict},
    element('div', {},
      element('header', {}, element('h3', {}, fromRun(title)),
        element('span', {class: 'note'}, plural(cause.runs, 'run')),
        ...cause.bugs.map((bug) => element('span', {class: 'tag'}, fromRun(bug)))),
      element('p', {}, fromRun(cause.reason)), also,
      element('p', {class: 'example'}, cause.link ? 'Report: ' : 'Example: ', runName(cause)),
      repeatLine(cause), shortTest(cause.short)),
    cause.runs > 1 ? element('div', {class: 'shared'}, sharedBy(cause)) : null);
}

function showCauses({causes}) {
  for (const [id, isOfBugs] of [['causes', true], ['doubts', false]]) {
    const some = causes.filter((cause) => (cause.verdict === 'invalid') === isOfBugs);
    byId(id).hidden = !some.length;
    byId(id + '-list').append(...some.map(bugCard));
  }
}

// Each of these returns a headline and a sentence, for the top of the page.
function bugsAnswer({causes, summary}) {
  const bugs = causes.filter((cause) => cause.verdict === 'invalid');
  const unknown = summary.unknown ? ` ${plural(summary.unknown, 'run')} had no verdict.` : '';
  if (!bugs.length) return ['None was found', `${plural(summary.valid, 'run')} passed.` + unknown];
  const kinds = [...new Set(bugs.map((bug) => bug.kind || 'violation'))];
  const more = kinds.length > 5 ? ' and others' : '';
  return [plural(bugs.length, 'distinct failure'), `${kinds.slice(0, 5).join(', ')}${more}.` + unknown];
}

function sharedAnswer({causes, shared}) {
  const bugs = causes.filter((cause) => cause.verdict === 'invalid');
  if (!bugs.length) return ['No run is invalid', ''];
  if (shared.length) {
    const [failing, validWith, valid] = shared[0].slice(2).map(count);
    return [traitName(shared[0]),
      `All ${failing} comparable invalid runs had it, and ${validWith} of ${valid} valid ones.`];
  }
  const own = bugs.findIndex((bug) => bug.shared.length);
  if (own < 0) return ['Nothing stands out', 'More runs may show a difference from the valid ones.'];
  return [traitName(bugs[own].shared[0]),
    `The runs of failure ${own + 1} share this. Nothing stands out for all failures together.`];
}

// The list is folded, unless it has runs that no bug stands for, such as unmet requirements.
function showFailures({failures, more_failures: more}) {
  byId('failures').hidden = !failures.length;
  const shown = failures.map((run) => element('div', {class: 'failure'},
    element('p', {}, badge(run.verdict), ' ', runName(run), ' ', fromRun(run.reason, 'span')),
    ...run.strikes.map((strike) => element('div', {class: 'note strike'}, fromRun(strike))),
    repeatLine(run)));
  byId('failures-list').append(
    element('details', {open: failures.some((run) => run.verdict === 'valid')},
      element('summary', {}, plural(shown.length, 'run')), ...shown));
  if (more) {
    byId('failures-list').append(element('p', {class: 'note'}, 'Another ' + plural(more, 'run') +
      ' failed. campaign.jsonl has a line for each.'));
  }
}
