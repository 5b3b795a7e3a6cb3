// Names the lines of other consoles that are missing from an incident, or from any.

import { ErrorNote } from '../../components/States.tsx';
import { useStream } from '../../stores/use-stream.ts';

export function SkippedLines({ incidentId }: { readonly incidentId?: string }) {
  const skipped = useStream('incidents.watch', {}, ({ data }) => data?.skipped) ?? [];
  return skipped
    .filter((each) => incidentId === undefined || each.incidentId === incidentId)
    .slice(0, 5)
    .map(({ error }, index) => <ErrorNote key={index} error={error} />);
}
