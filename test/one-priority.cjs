// Loaded into every process and thread of a test run; see tools/run-tests.ts. The server lowers the priority of scans,
// SQL and indexing. Beside other tests or programs, they would get almost no CPU time, and their tests would time out.
process.getBuiltinModule('node:os').setPriority = () => {};
