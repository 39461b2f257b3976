// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** A first line longer than this is cut. Agents, and records of earlier releases, have a whole report in one line. */
const MAX_HEADLINE = 300;

/** The power sync and jobs put the cause after a preamble, which belongs to the details. */
const PREAMBLE = /^(?:(During sync_power_state, .{1,300}?) Error: |(wanted [^:]*, found provision state [^:]*): )(.+)/s;

/** Puts the cause on a line of its own. last_error has no line breaks, and marks its details with a word instead. */
const withBreak = (message: string) =>
  message
    .trim()
    .replace(PREAMBLE, "$3\n$1$2")
    .replace(/^(.*?\.) Details: /, "$1\n");

/** Returns a message without its details. */
export const firstLine = (message: string) => withBreak(message).split("\n", 1)[0];

/** Splits a message into its first line and the details. No text is in both. */
export function splitMessage(message: string): { headline: string; details: string } {
  const whole = withBreak(message);
  const [line] = whole.split("\n", 1);
  if (line.length <= MAX_HEADLINE) return { headline: line.trimEnd(), details: whole.slice(line.length).trim() };
  const start = line.slice(0, MAX_HEADLINE);
  const sentences = /^.{40,}\.(?= )/.exec(start)?.[0];
  const head = sentences ?? start.replace(/ \S*$/, "");
  return { headline: sentences ?? `${head} …`, details: whole.slice(head.length).trim() };
}
