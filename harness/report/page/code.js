// The code that the runs of a campaign have reached: by package, by file, and line by line.

// Returns a map from each line with code to the number of its run, which is 0 if none reached it.
function linesOf(file) {
  const lines = new Map();
  for (let i = 0; i < file.lines.length; i += 2) lines.set(file.lines[i], file.lines[i + 1]);
  return lines;
}

function partOf(files) {
  const runs = files.flatMap((file) => file.lines.filter((_, i) => i % 2));
  return {ran: runs.filter(Boolean).length, all: runs.length};
}

// It is rounded down, so that 100% means all.
function percentOf({ran, all}) {
  return Math.floor(100 * ran / Math.max(all, 1)) + '%';
}

function partRow(name, part) {
  return element('span', {class: 'part'}, name, share({valid: part.ran, missing: part.all - part.ran}),
    element('span', {}, `${percentOf(part)} of ${plural(part.all, 'line')}`));
}

function showRunOfLine({runs}, line, number) {
  const [name, repeat] = runs[number - 1];
  byId('code-run').replaceChildren(element('p', {}, `Line ${line} first ran in `, ...withCode(name), '.'));
  if (repeat) byId('code-run').append(commandLine(['repeat', repeat]));
}

// Without the source, it lists only the lines that have code.
function showSource(code, file, wanted) {
  const lines = linesOf(file);
  const texts = file.source?.split(/\r?\n/);
  const listing = element('div', {class: 'listing', tabindex: '0', role: 'group', 'aria-label': 'Source'});
  let target = null;
  for (const line of texts ? texts.map((_, i) => i + 1) : lines.keys()) {
    const run = lines.get(line);
    const state = run === undefined ? null : run ? 'ran' : 'missed';
    const show = run ? () => showRunOfLine(code, line, run) : null;
    const row = element('div', {class: state, 'data-line': line, onclick: show},
      element('b', {}, `${line} ${{ran: '\u2713', missed: '\u2717'}[state] ?? ' '}`),
      visibleLines(texts?.[line - 1] ?? ''));
    if (!target && (wanted ? line >= wanted : state === 'missed')) target = row;
    listing.append(row);
  }
  const ask = element('input', {type: 'number', min: 1, 'aria-label': 'Line', placeholder: 'line',
    onchange: () => listing.querySelector(`[data-line="${Number(ask.value)}"]`)?.click()});
  byId('code-source').replaceChildren(element('h3', {}, fromRun(file.path)),
    element('p', {class: 'note'}, (texts ? '' : 'The page does not have the source of this file. ') +
      'Lines with \u2717 never ran. Click on a line with \u2713, or type its number, to see a run that reached it. ', ask),
    element('div', {id: 'code-run', 'aria-live': 'polite'}), listing);
  listing.scrollTop = Math.max(0, (target?.offsetTop ?? 0) - 50);
  byId('code-source').focus();
}

function opener(text, open) {
  return element('button', {type: 'button', class: 'opener', onclick: open}, fromRun(text));
}

function folderOf(path) {
  return path.slice(0, path.lastIndexOf('/') + 1);
}

// The packages and files with the most lines that never ran come first.
function showPackages(code) {
  const packages = new Map();
  for (const file of code.files) {
    if (!packages.has(folderOf(file.path))) packages.set(folderOf(file.path), []);
    packages.get(folderOf(file.path)).push(file);
  }
  const byMissed = (groups) => groups.map(([name, files]) => ({name, files, ...partOf(files)}))
    .sort((a, b) => (b.all - b.ran) - (a.all - a.ran));
  byId('code-packages').append(element('h3', {}, 'Packages and files'),
    ...byMissed([...packages]).map((folder) => element('details', {open: packages.size === 1},
      element('summary', {}, partRow(fromRun(folder.name || '.'), folder)),
      ...byMissed(folder.files.map((file) => [file.path.slice(folder.name.length), [file]])).map((one) =>
        partRow(opener(one.name, () => showSource(code, one.files[0])), one)))));
}

function showUnreached(code) {
  if (!code.unreached.length) return;
  const files = new Map(code.files.map((file) => [file.path, file]));
  byId('code-functions').append(element('h3', {}, 'The largest functions that never ran'),
    table('Functions that never ran', ['function', 'lines', 'file'], code.unreached.map(({name, path, line, lines}) =>
      [opener(name, () => showSource(code, files.get(path), line)), count(lines),
        fromRun(`${path.slice(folderOf(path).length)}:${line}`)])));
}

function showCurve({curve}, {ran, all}) {
  const [seconds] = curve.at(-1);
  if (!seconds || !ran) return;
  const early = curve.findLast(([time]) => 2 * time <= seconds)?.[1] ?? 0;
  byId('code-curve').append(
    lineChart(curve, seconds, all, 'lines reached, by seconds of CPU'),
    element('p', {class: 'note'}, `The curve goes from 0 to ${longTime(seconds)} of CPU, and its top stands for all lines. ` +
      `The second half of that time added ${plural(ran - early, 'line')}.`));
}

function showCode({code}) {
  byId('code').hidden = !code;
  if (!code) return;
  const part = partOf(code.files);
  const [reached, functions] = code.functions;
  const notes = [...code.change, ...code.unmeasured.map((note) => 'Not measured: ' + note)];
  if (part.all) {
    notes.unshift(`${percentOf(part)} of the lines ran (${count(part.ran)} of ${count(part.all)}), ` +
      `and ${count(reached)} of ${plural(functions, 'function')}.`);
  }
  byId('code-notes').append(...notes.map((note) => element('p', {}, fromRun(note))));
  if (!part.all) return;
  showCurve(code, part);
  showUnreached(code);
  showPackages(code);
}
