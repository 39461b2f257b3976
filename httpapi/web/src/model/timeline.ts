// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** An entry of GET /v1/x/nodes/NODE/timeline. */
export interface TimelineEvent {
  time: string;
  kind: string;
  failed: boolean;
  from?: string;
  to?: string;
  text?: string;
  /** The text in an operator's words, if those differ. */
  message?: string;
  /** The words for the step that begins. */
  step?: string;
  conductor?: string;
  user?: string;
  request_id?: string;
  job?: string;
}

/** A span of time in milliseconds since the epoch. */
export interface Span {
  start: number;
  end: number;
}

/** A span in which a field had one value, with the event that set it. */
export interface Segment extends Span {
  value: string;
  event?: TimelineEvent;
}

/** Turns the transitions of one kind into segments. The time before the oldest event is unknown and stays empty. */
export function segments(events: TimelineEvent[], kind: string, current: string, span: Span): Segment[] {
  const changes = events.filter((event) => event.kind === kind);
  const all: Segment[] = [
    {
      value: changes.length ? (changes[0].from ?? "") : current,
      start: events.length ? Date.parse(events[0].time) : span.end,
      end: span.end,
    },
  ];
  for (const event of changes) {
    const previous = all.at(-1)!;
    // Events are ordered by revision, and the clocks of two conductors may disagree.
    previous.end = Math.max(previous.start, Date.parse(event.time));
    all.push({ value: event.to ?? "", start: previous.end, end: span.end, event });
  }
  return all
    .map((segment) => ({ ...segment, start: Math.max(segment.start, span.start), end: Math.min(segment.end, span.end) }))
    .filter((segment) => segment.value && segment.start < segment.end);
}

/** Describes an event in one line. */
export function describeEvent(event: TimelineEvent): string {
  // An empty power state means that the BMC gave none. Left out, the old state would read as the new one.
  const states = [event.from, event.to].map((state) => state || (event.kind === "power" ? "unknown" : ""));
  const transition = event.from || event.to ? states.filter(Boolean).join(" → ") : "";
  return [transition, event.message ?? event.text].filter(Boolean).join(": ");
}

/** Names a failure or a change of maintenance, without the reason that the table of events gives. */
export const labelOf = ({ kind, to = "changed" }: TimelineEvent) => (kind === "maintenance" ? `maintenance ${to}` : "failure");

/** A shorter text is repeated, because the reference would be as long. */
const MIN_REPEAT = 40;

/** Replaces an error with a reference if the error above it on the page contains it. Shown is the one above all events. */
export function withoutRepeats(events: TimelineEvent[], shown: string): TimelineEvent[] {
  // The server cuts long texts, and changes their punctuation when it puts them into last_error.
  const words = (text: string) =>
    text
      .toLowerCase()
      .replace(/[\s.:]+/g, " ")
      .trim();
  let above = words(shown);
  return events.map((event) => {
    const { text = "", failed, kind } = event;
    if (text.length < MIN_REPEAT || !(failed || kind === "maintenance")) return event;
    if (above.includes(words(text))) return { ...event, message: "see the error above" };
    if (failed) above = words(text);
    return event;
  });
}

/** Reports whether instance_info was changed after the last deployment or rebuild, so that it may name another image than the machine runs. */
export function changedSinceInstall(events: TimelineEvent[]): boolean {
  const requests = events.filter(({ kind }) => kind === "request").map(({ text = "" }) => text);
  const last = requests.filter((text) => /^provision target=(active|rebuild)|^update fields=.*instance_info/.test(text)).at(-1);
  return !!last?.startsWith("update");
}

/** Lists the steps that the latest provisioning operation has reached, in order. */
export function stepsReached(events: TimelineEvent[]): string[] {
  let steps: string[] = [];
  for (const { kind, text = "", step } of events) {
    if (kind === "request" && /^provision target=(?!abort|unhold)/.test(text)) steps = [];
    if (step && step !== steps.at(-1)) steps.push(step);
  }
  return steps;
}
