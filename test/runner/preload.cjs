// Loaded into every process of the unit and integration tests. It spares them two things that Node does for nothing here.

const hooks = require('node:async_hooks');
const { registerHooks } = require('node:module');
const { pathToFileURL } = require('node:url');

// Node's test runner follows every promise, to know which test an uncaught error belongs to. That costs code with many promises most of its
// time: a backup ran ten times slower here than in the product. Without it such an error fails the file.
const { createHook } = hooks;
hooks.createHook = (callbacks) => {
  if (!String(callbacks.init).includes('testResources')) return createHook(callbacks);
  // It still has to see the tests themselves, or `describe` would group nothing.
  const init = (id, type, trigger, resource) => type === 'Test' && callbacks.init(id, type, trigger, resource);
  return createHook({ init, trackPromises: false });
};

// For each of the engine's 5,000 imports Node looks for links and for a package.json: a quarter of the time it takes to start. Our sources
// name each other by their whole names. The Node that runs npm may be too old for this hook.
const SOURCES = /^(?:main|shared|test)\/.*\.ts$/;
const root = pathToFileURL(`${__dirname}/../../`).href;
const isSource = (url = '') => url.startsWith(root) && SOURCES.test(url.slice(root.length));
registerHooks?.({
  resolve(name, context, next) {
    const url = name.startsWith('.') && isSource(context.parentURL) ? new URL(name, context.parentURL).href : '';
    return isSource(url) ? { url, format: 'module-typescript', shortCircuit: true } : next(name, context);
  },
});
