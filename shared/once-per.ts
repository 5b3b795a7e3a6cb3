// Remembers what was made of an object for as long as the object lives. For states, which are never changed in place: a screen asks for the
// shards or the rows of the same one many times.

export function memoiseByObject<From extends object, Made>(make: (from: From) => Made): (from: From) => Made {
  const known = new WeakMap<From, { readonly made: Made }>();
  return (from) => {
    const before = known.get(from);
    if (before !== undefined) return before.made;
    const made = make(from);
    known.set(from, { made });
    return made;
  };
}
