import fc from 'fast-check';

// Every run tries the same cases, so that a failure comes from a change. `TEST_SEED=7 npm run test:unit` tries others.
fc.configureGlobal({ seed: Number(process.env['TEST_SEED'] ?? 1) });

export { fc };
