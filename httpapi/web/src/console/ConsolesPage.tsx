// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useState } from "preact/hooks";
import type { ConsoleList, ConsoleSummary } from "../api/types";
import { compareNames } from "../model/collections";
import { count, number } from "../model/format";
import { nodeHref } from "../model/route";
import { subset } from "../state/derived";
import { findRow } from "../state/fleet";
import { report } from "../state/notice";
import { route, setParams } from "../state/route";
import { may } from "../state/session";
import { useAPI } from "../ui/hooks";
import { Mark } from "../ui/Mark";
import { broadcast } from "./broadcast";
import { enableConsoles } from "./enable";

const TYPING_PAUSE_MS = 250;

const enabled = subset(() => (row) => row.console);

const matches = (summary: ConsoleSummary) => !!summary.matches?.length;

function Tile({ summary, faded }: { summary: ConsoleSummary; faded: boolean }) {
  const row = findRow(summary.uuid);
  const lines = summary.lines ?? [];
  const found = summary.matches?.map((match) => match.text) ?? [];
  const scrolledAway = found.filter((line) => !lines.includes(line)).slice(-3);
  return (
    <a class={faded ? "tile muted" : "tile"} href={nodeHref(summary.uuid, "console")}>
      <h2>
        <Mark status={row?.status ?? "unknown"} />
        <span class="clip">{row?.name ?? (summary.name || summary.uuid)}</span>
        {summary.state !== "open" && <span class="push muted">{summary.state}</span>}
      </h2>
      {scrolledAway.map((line) => (
        <p>
          <mark>{line}</mark>
        </p>
      ))}
      <div>
        {lines.map((line) => (
          <p>{found.includes(line) ? <mark>{line}</mark> : line}</p>
        ))}
      </div>
    </a>
  );
}

/** A wall with the last lines of many consoles. Those that match the search come first. */
export function ConsolesPage() {
  const { grep = "", selector = "", since = "" } = route.value.params;
  const typed = String(
    new URLSearchParams({
      lines: "14",
      limit: "48",
      ...(selector && { selector }),
      ...(grep && { grep: `(?i)${grep}` }),
      ...(grep && since && { since }),
    }),
  );
  const [search, setSearch] = useState(typed);
  useEffect(() => {
    const timer = setTimeout(() => setSearch(typed), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const allowed = may("node:console:log");
  const { data, error } = useAPI<ConsoleList>(allowed && `x/consoles?${search}`, grep && since ? 15_000 : 1500, enabled.value.length);
  if (!allowed)
    return (
      <div class="sheet">
        <h1>Consoles</h1>
        <p class="muted">Your role may not read consoles.</p>
      </div>
    );

  // The server orders by the latest output, which would shuffle the tiles under the pointer.
  const consoles = [...(data?.consoles ?? [])].sort(
    (a, b) => Number(matches(b)) - Number(matches(a)) || compareNames(a.name || a.uuid, b.name || b.uuid),
  );
  const targets = grep ? consoles.filter(matches) : consoles;
  const set = (param: string) => (event: Event) => setParams({ [param]: (event.target as HTMLInputElement).value });
  return (
    <>
      <div class="toolbar">
        <h1 class="unseen">Consoles</h1>
        <strong>
          {data && data.total > consoles.length && `${consoles.length} of `}
          {count(data?.total ?? 0, "console")}
        </strong>
        <input
          type="search"
          class="broad"
          aria-label="Search the output"
          placeholder="Search the output: error|panic|fail"
          value={grep}
          onInput={set("grep")}
        />
        <select aria-label="Search in" value={since} onChange={set("since")}>
          <option value="">on screen</option>
          <option value="1h">last hour</option>
          <option value="24h">last 24 hours</option>
        </select>
        <input type="search" aria-label="Nodes" placeholder="Nodes: r07*" value={selector} onInput={set("selector")} />
        {may("node:set_console_state") && <button onClick={() => report(enableConsoles(selector || "*"))}>Enable consoles</button>}
        <span class="muted" role="status">
          {grep && data && !error && `${number(data.matched)} matching`}
        </span>
        {may("node:console:write") && (
          <button class="push" disabled={!targets.length || !!error} onClick={() => broadcast(targets, search)}>
            Broadcast
          </button>
        )}
      </div>
      {error && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
      {!!data?.missing?.length && <p class="error">No answer from {data.missing.join(", ")}: some consoles are missing.</p>}
      {data?.total === 0 && <p class="note">No console is enabled{selector && " on these nodes"}.</p>}
      <div class="wall scroll">
        {consoles.map((summary) => (
          <Tile key={summary.uuid} summary={summary} faded={!!grep && !matches(summary)} />
        ))}
      </div>
    </>
  );
}
