// Loaded before the tests. Node's test runner follows every promise, to know which test an uncaught error belongs to. That costs code with
// many promises most of its time: a backup ran ten times slower here than in the product. Without it such an error fails the file.

const hooks = require('node:async_hooks');

const { createHook } = hooks;
const idle = { enable: () => idle, disable: () => idle };
hooks.createHook = (callbacks) => (String(callbacks.init).includes('testResources') ? idle : createHook(callbacks));
