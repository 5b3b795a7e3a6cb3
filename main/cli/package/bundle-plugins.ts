// What the bundler has to know about the engine's sources, so that they behave the same in a bundle as by themselves.

import { basename, dirname, join, posix, relative, sep } from 'node:path';
import type { Plugin } from 'rolldown';
import { HOLDERS } from './find-engine.mjs';

/** From a file of the bundle, which lies in a folder of dist/. */
const TO_ROOT = '../../';
const PLACE = /new URL\(\s*'([^']+\.ts)',\s*import\.meta\.url,?\s*\)|import\.meta\.(url|dirname|filename)\b/g;

/**
 * `import.meta` keeps naming the source file, so a module finds the assets and texts beside it. `new URL('name.ts', import.meta.url)`
 * names a thread or a process, which is bundled, too. So is what a module loads with its own `require`: a driver must exist only once.
 */
export function preserveImportMetaPlugin(root: string): Plugin {
  return {
    name: 'own-places',
    transform: {
      filter: { id: /\.ts$/, code: 'import.meta' },
      handler(source, id) {
        const own = TO_ROOT + relative(root, id).replaceAll(sep, '/');
        const pathOf = (path: string): string => `joinPlace(import.meta.dirname, '${path}')`;
        const code = source
          .replace('const require = createRequire(import.meta.url);', '')
          .replace(PLACE, (_all, program: string | undefined, property: string | undefined) => {
            if (property === 'url') return `new URL('${own}', import.meta.url).href`;
            if (program === undefined) return pathOf(property === 'dirname' ? posix.dirname(own) : own);
            const fileName = `${basename(program, '.ts')}.js`;
            this.emitFile({ type: 'chunk', id: join(dirname(id), program), fileName });
            return `new URL('${fileName}', import.meta.url)`;
          });
        return `import { join as joinPlace } from 'node:path';${code}`;
      },
    },
  };
}

/** Each process holds the build that it runs from, because it may outlive the command that started it, as a lab does. */
export function markBuildInUsePlugin(root: string): Plugin {
  const prelude = `import { hold as holdBuild } from ${JSON.stringify(join(root, 'main/cli/package/owners.mjs'))};
    holdBuild(import.meta.dirname + '/${HOLDERS}');`;
  return {
    name: 'hold-build',
    transform: {
      filter: { id: /[\\/](?:main|\w+-process)\.ts$/ },
      handler(source, id) {
        return this.getModuleInfo(id)?.isEntry ? prelude + source : null;
      },
    },
  };
}
