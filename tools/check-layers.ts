// npm run layers: checks the imports against the rules of .dependency-cruiser.cjs, and for cycles.
import { cruise, format, type ICruiseResult } from 'dependency-cruiser';
import extractDepcruiseOptions from 'dependency-cruiser/config-utl/extract-depcruise-options';
import { importCycles } from './import-cycles.ts';

/** Type imports count as well: whoever reads one file of a cycle has to read all of them. */
const WITHOUT_CYCLES = /^(src|sim|tools)\//;

const options = await extractDepcruiseOptions('./.dependency-cruiser.cjs');
const result = (await cruise(['src', 'sim', 'test', 'tools'], options)).output as ICruiseResult;
const { output, exitCode } = await format(result, { outputType: 'err' });
console.log(output);

const imports = new Map(
  result.modules.map(({ source, dependencies }) => [source, dependencies.map(({ resolved }) => resolved)]),
);
const cycles = importCycles(
  imports,
  [...imports.keys()].filter((file) => WITHOUT_CYCLES.test(file)),
);
for (const cycle of cycles) console.log(`  error no-cycles: ${cycle.join(' → ')}`);
process.exitCode = exitCode === 0 && cycles.length === 0 ? 0 : 1;
