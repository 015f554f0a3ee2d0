// Searches from seed 1 for each former defect, and prints a table: `node test/sim/findings/table.ts [NAME]`.
import { findCatch } from './finding.ts';
import { budgetOf, findings } from './index.ts';

console.log('| former defect | layer | first seed | budget | broken invariant |');
console.log('| --- | --- | ---: | ---: | --- |');
for (const finding of findings.filter(({ name }) => name.includes(process.argv[2] ?? ''))) {
  const caught = await findCatch(finding, 1, budgetOf(finding));
  if (caught === undefined) process.exitCode = 1;
  const cells = [finding.name, finding.layer, caught?.seed ?? 'none', budgetOf(finding), caught?.invariant ?? '-'];
  console.log(`| ${cells.join(' | ')} |`);
}
