// Searches from seed 1 for each former defect, and prints a table: `node test/sim/findings/table.ts [NAME]`.
import { findCatch } from './finding.ts';
import { budgetOf, findings } from './index.ts';

const chosen = findings.filter(({ name }) => name.includes(process.argv[2] ?? ''));
if (chosen.length === 0) {
  console.error(`no former defect has "${process.argv[2]}" in its name; see the files in test/sim/findings`);
  process.exit(1);
}
console.log('| former defect | layer | first seed | budget | broken invariant |');
console.log('| --- | --- | ---: | ---: | --- |');
for (const finding of chosen) {
  const caught = await findCatch(finding, 1, budgetOf(finding));
  if (caught === undefined) process.exitCode = 1;
  const cells = [finding.name, finding.layer, caught?.seed ?? 'none', budgetOf(finding), caught?.invariant ?? '-'];
  console.log(`| ${cells.join(' | ')} |`);
}
