// The changelog in its parts, for the console: `##` is a version, `###` a section of it.

export interface ChangelogRelease {
  readonly title: string;
  readonly lead: string;
  readonly sections: readonly { readonly title: string; readonly text: string }[];
}

export function parseChangelog(changelog: string): readonly ChangelogRelease[] {
  // A link to a page of the repository leads nowhere in the console: its words stay.
  const text = changelog.replaceAll('\r', '').replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1');
  return below(text, /^## /m).map(({ title, text: whole }) => ({
    title,
    lead: whole.split(/^### /m)[0]!.trim(),
    sections: below(whole, /^### /m),
  }));
}

function below(text: string, heading: RegExp): ChangelogRelease['sections'] {
  return text
    .split(heading)
    .slice(1)
    .map((part) => {
      const [title = '', ...lines] = part.split('\n');
      return { title, text: lines.join('\n').trim() };
    });
}
