// How the process that does the work is to hold memory. Plain JavaScript, since the way in reads it on Node 20.

/** By this share of what lives, the heap may grow before V8 goes through all of it. */
export const HEAP_GROWTH = 0.75;

/**
 * The nursery holds a batch of a restore or revert while that waits for its server. In a smaller one, each batch would be copied twice and grow old.
 * The heap may grow by a fixed share. V8 would choose a tenth while few objects are made, and it counts buffers against that: a restore would go through
 * all of the heap with every few chunks. `garbage.ts` needs `gc`. The flags are set at the start, because a later change makes the cache of compiled code useless.
 */
export const ENGINE_FLAGS = ['--max-semi-space-size=16', '--expose-gc', `--heap-growing-percent=${HEAP_GROWTH * 100}`];

/**
 * For glibc, which would keep what large buffers leave behind for the next ones, in an arena for each thread: 80 MB more at the peak
 * of a backup. Its batches and chunks, of up to 4 MB, stay below the threshold: fresh pages for each would cost more than the copy.
 * Trimming at 1 MB would make an idle engine some 8 MB smaller, and a backup 6 % slower.
 * Its own environment wins where somebody set it. Elsewhere nobody reads these.
 */
export const ENGINE_MEMORY = {
  MALLOC_ARENA_MAX: '2',
  MALLOC_MMAP_THRESHOLD_: '5000000',
  MALLOC_TRIM_THRESHOLD_: '12000000',
};

/** Commands that print a little and end. */
// prettier-ignore
const BRIEF = new Set([
  '-V', '--version', 'help', 'complete', 'completion', 'about', 'paths', 'manual', 'runbooks', 'connections',
  'fleet', 'lag', 'slots', 'cache', 'key', 'scan', 'consumers', 'slowlog', 'clients', 'commandstats', 'sentinels', 'config-diff',
  'operations', 'indexes', 'elections', 'pools', 'collections', 'users',
]);

/**
 * Whether a command line can do without the settings above. They cost it a second start of Node, whose own compiled code does not fit
 * other flags.
 */
export function isBrief(words) {
  const [command = 'help', ...rest] = words;
  if (words.includes('--help') || words.includes('-h')) return true;
  // Its subcommands read and write backups.
  if (command === 'backups')
    return rest.every((word, index) => word.startsWith('-') || rest[index - 1] === '--profile');
  return BRIEF.has(command) && !rest.includes('--watch');
}
