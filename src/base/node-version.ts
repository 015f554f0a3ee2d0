// Makes an import of the package on an old Node.js fail with the reason. This code runs only after all modules are
// linked, so those that the package's entry points load must not import by name what only Node.js 26 exports.
const NEEDED = 26;

if (Number.parseInt(process.versions.node, 10) < NEEDED)
  throw new Error(`chronik-stream needs Node.js ${NEEDED} or newer, but this is Node.js ${process.versions.node}.`);
