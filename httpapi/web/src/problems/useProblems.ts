// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import type { ProblemReport } from "../model/health";
import { roster } from "../state/fleet";
import { refreshHealth } from "../state/polled";
import { useAPI } from "../ui/hooks";

/** Counts the changes that this page has made to problems. */
export const edits = signal(0);

/** Which problems a list shows, and so which ones its buttons change. */
export interface Scope {
  selector: string;
  unacknowledged?: boolean;
}

/** Follows the problems of a scope, with at most limit of each cause. When they change, the map, the table and the header follow. */
export function useProblems({ selector, unacknowledged = false }: Scope, limit: number) {
  const query = new URLSearchParams({ selector, unacknowledged: String(unacknowledged), limit: String(limit) });
  // The conductor looks at every node for an answer.
  const pause = Math.max(3000, Math.round(roster.value.length / 5000) * 1000);
  const answer = useAPI<ProblemReport>(`x/problems?${query}`, pause, edits.value);
  const gist = answer.data?.causes.map(({ cause, newest, count, acknowledged }) => [cause, newest, count, acknowledged]).join();
  const last = useRef(gist);
  useEffect(() => {
    if (last.current !== undefined && last.current !== gist) refreshHealth();
    last.current = gist;
  }, [gist]);
  return answer;
}
