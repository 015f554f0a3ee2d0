// `require('chronik-stream/testing')`. Jest replaces `require` and `process` with its own, which load no ECMAScript
// modules without a flag. The main context still has those of Node.js, so the server runs there, outside of the sandbox
// and its fake timers.
const { getBuiltinModule } = require('node:vm').runInThisContext('process');

module.exports = getBuiltinModule('node:module').createRequire(__filename)('../../dist/server/testing.js');
