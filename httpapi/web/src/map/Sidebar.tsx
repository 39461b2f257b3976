// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { JobProgress } from "../jobs/JobProgress";
import { troubles } from "../model/attention";
import { sortedGroups } from "../model/collections";
import { term } from "../model/filter";
import { clock, count, number } from "../model/format";
import { href, nodeHref } from "../model/route";
import { subset } from "../state/derived";
import { recent } from "../state/fleet";
import { holds } from "../state/holds";
import { isRunning, jobs } from "../state/jobs";
import { onPhone } from "../state/screen";
import { Mark } from "../ui/Mark";
import { troubled } from "./view";

const MAX_TROUBLES = 6;

const provisioning = subset(() => (row) => row.phase === "moving");

function Attention() {
  const all = troubles(troubled.value);
  if (onPhone.value) all.sort((a, b) => Number(b.rows[0].status === "fault") - Number(a.rows[0].status === "fault"));
  const nodes = troubled.value.length;
  const held = new Set(holds.value.map(({ reach }) => (reach ? `${reach} kept off` : "the cluster")));
  const affected = [...held, nodes > 0 && count(nodes, "node")].filter(Boolean).join(" and ");
  return (
    <section aria-label="Needs attention">
      <h2>
        Needs attention <span>{affected}</span>
      </h2>
      {!affected && <p class="note">Nothing.</p>}
      {holds.value.map(({ title, link, reach = "whole cluster" }) => (
        <a key={title} class="entry" href={link}>
          <Mark status="fault" />
          <strong class="clip">{title}</strong>
          <span class="muted">{reach}</span>
        </a>
      ))}
      {all.slice(0, MAX_TROUBLES).map(({ cause, title, message, subnet, status, rows }) => (
        <a key={rows[0].uuid} class="entry" href={rows.length === 1 ? nodeHref(rows[0].uuid) : href("nodes", { q: term("cause", cause) })}>
          <Mark status={status} />
          <strong class="clip">{title}</strong>
          <span class="muted">{rows.length === 1 ? rows[0].fault || rows[0].provision : count(rows.length, "node")}</span>
          <p class="brief">{message}</p>
          {subnet && <p>All these BMCs are in {subnet}.</p>}
        </a>
      ))}
      {all.length > MAX_TROUBLES && (
        <p class="note">
          <a class="link" href={href("nodes", { q: `!${term("cause", "")}` })}>
            Show all
          </a>
        </p>
      )}
    </section>
  );
}

function UnderWay() {
  const running = jobs.value.filter(isRunning);
  const states = sortedGroups(provisioning.value, (row) => row.provision);
  return (
    <section aria-label="Under way">
      <h2>
        Under way <span>{running.length + states.length}</span>
      </h2>
      {running.length + states.length === 0 && <p class="note">Nothing.</p>}
      {running.map((job) => (
        <JobProgress key={job.uuid} job={job} />
      ))}
      {states.map(([state, members]) => (
        <a key={state} class="entry" href={href("nodes", { q: term("provision", state) })}>
          <Mark status="moving" />
          <strong>{state}</strong>
          <span class="muted">{count(members.length, "node")}</span>
        </a>
      ))}
    </section>
  );
}

function Recent() {
  return (
    <section aria-label="Recent changes">
      <h2>Now</h2>
      {recent.value.length === 0 && <p class="note">Changes appear here as they happen.</p>}
      <ol class="recent">
        {recent.value.map(({ time, latest, rows, text }) => (
          <li>
            <time class="mono muted">{clock(time)}</time>
            <a href={nodeHref(latest.uuid)}>
              <span class="mono">{latest.name}</span>
              {rows.size > 1 && ` and ${number(rows.size - 1)} more:`} {text}
            </a>
          </li>
        ))}
      </ol>
    </section>
  );
}

/** What needs attention, what is under way and what has just changed. */
export function Sidebar() {
  return (
    <div class="sidebar">
      <Attention />
      <UnderWay />
      <Recent />
    </div>
  );
}
