// Runs seeds on edited sources, and prints the first that fails as JSON. Started by `finding.ts`.
import { registerHooks } from 'node:module';
import { applyEdits } from './finding.ts';

const ROOT = new URL('../../../', import.meta.url).href;
const { layer: name, edits, first, last } = JSON.parse(process.argv[2]!);

registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    const file = url.slice(ROOT.length);
    if (!edits.some((edit: { file: string }) => edit.file === file)) return loaded;
    return { ...loaded, source: applyEdits(file, String(loaded.source), edits) };
  },
});

const { layerOf } = await import('../../../tools/sim-layers.ts');
const layer = await layerOf(name);
for (let seed = first; seed <= last; seed++) {
  const { failure } = await layer.run(layer.makePlan(seed));
  if (failure === undefined) continue;
  process.stdout.write(JSON.stringify({ seed, invariant: failure.invariant }));
  break;
}
