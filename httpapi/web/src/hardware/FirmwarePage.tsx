// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useId, useState } from "preact/hooks";
import { FirmwareForm } from "../actions/FirmwareForm";
import { Refusals } from "../actions/Refusals";
import type { FirmwareGroup, FirmwareReport, FirmwareVersion, Refused } from "../api/types";
import { JobProgress } from "../jobs/JobProgress";
import { subject, UPDATE_FIRMWARE } from "../model/actions";
import { isFirmware, term } from "../model/filter";
import { count, number } from "../model/format";
import { componentName, modelName } from "../model/hardware";
import { expandNames } from "../model/names";
import { href } from "../model/route";
import { roster } from "../state/fleet";
import { isRunning, jobs } from "../state/jobs";
import { may } from "../state/session";
import { openDialog } from "../ui/Dialog";
import { useAPI } from "../ui/hooks";
import { Mark } from "../ui/Mark";
import { Baselines } from "./Baselines";

/** The number of groups that are shown at first. */
const LIMIT = 100;

const mayUpdate = () => may(UPDATE_FIRMWARE.rule) && may("bulk:create");

function rowsOf(ranges: string) {
  const names = new Set(expandNames(ranges));
  return roster.value.filter((row) => names.has(row.name) || names.has(row.uuid));
}

function update({ component }: FirmwareGroup, version: FirmwareVersion) {
  const selected = rowsOf(version.nodes);
  openDialog(
    `Update ${componentName(component)} from ${version.version}: ${subject(selected)}`,
    <FirmwareForm selected={selected} candidates={rowsOf(version.updatable_nodes)} component={component} />,
  );
}

/** Says why no node with a version can be updated; the list is empty if one can. */
function refusalsOf(group: FirmwareGroup, { count, nodes, updatable, refusals = [] }: FirmwareVersion): Refused[] {
  if (group.read_only) return [{ reason: "The BMC cannot update this component by itself.", count, nodes }];
  if (updatable === 0) return refusals;
  return group.component === "nic" ? [{ reason: "The cards have different IDs, so each needs its own job.", count, nodes }] : [];
}

function Version({ group, version }: { group: FirmwareGroup; version: FirmwareVersion }) {
  const { vendor, model, component } = group;
  const key = `firmware.${component.split(":")[0]}`;
  const q = isFirmware(key)
    ? [term("vendor", vendor), term("model", model), term(key, version.version)].join(" ")
    : `name:${version.nodes}`;
  const [refusals, id] = [refusalsOf(group, version), useId()];
  return (
    <li>
      <span>
        <Mark status={version.odd ? "held" : "on"} />
        <bdi class="mono">{version.version}</bdi> {version.odd && <span class="chip">differs</span>}
      </span>
      <a class="link" href={href("nodes", { q })}>
        {count(version.count, "node")}
      </a>
      <span class="mono brief">{version.nodes}</span>
      {mayUpdate() && (
        <button
          aria-label={`Update ${componentName(component)} ${version.version} of ${modelName(group)}`}
          aria-describedby={refusals.length ? id : undefined}
          disabled={refusals.length > 0 || version.updatable === 0}
          onClick={() => update(group, version)}
        >
          Update
        </button>
      )}
      {mayUpdate() && refusals.length > 0 && <Refusals id={id} refusals={refusals} />}
    </li>
  );
}

/** The fleet's firmware versions by model, with the odd ones first. */
export function FirmwarePage() {
  const running = jobs.value.filter((job) => ["firmware", "baseline"].includes(job.verb) && isRunning(job));
  const [all, setAll] = useState(false);
  const pause = Math.max(5000, roster.value.length * (all ? 20 : 1)); // all components cost that much more
  const { data, error } = useAPI<FirmwareReport>(all ? "x/firmware?all=true" : "x/firmware", pause, running.length);
  const [limit, setLimit] = useState(LIMIT);
  const groups = data?.groups ?? [];
  return (
    <div class="sheet">
      <h1>Firmware</h1>
      {error && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
      <Baselines version={running.length} />
      <p class="muted">
        Versions that differ from the most common one of their model come first.{" "}
        {mayUpdate() && "Ferrite can update Redfish nodes that are available, manageable or active, and not in maintenance."}
      </p>
      <label class="inline">
        <input type="checkbox" checked={all} onChange={(event) => setAll(event.currentTarget.checked)} /> Show GPUs, disks and all other
        components
      </label>
      {running.length > 0 && (
        <div class="card flush">
          {running.map((job) => (
            <JobProgress key={job.uuid} job={job} />
          ))}
        </div>
      )}
      {groups.length === 0 && !error && <p>{data ? "No firmware version is known yet." : "Loading…"}</p>}
      {groups.slice(0, limit).map((group) => (
        <div key={[group.vendor, group.model, group.component, group.device].join("\n")} class="card flush firmware">
          <h2>
            <bdi>{modelName(group)}</bdi> · {componentName(group.component)} <bdi class="muted">{group.device}</bdi>
          </h2>
          <ul>
            {group.versions.map((version) => (
              <Version key={version.version} group={group} version={version} />
            ))}
          </ul>
        </div>
      ))}
      {groups.length > limit && (
        <div>
          <button onClick={() => setLimit(Infinity)}>Show {number(groups.length - limit)} more</button>
        </div>
      )}
      {data?.incomplete && data.incomplete.count > 0 && (
        <div class="card">
          <h2>Some firmware may be unknown for {count(data.incomplete.count, "node")}</h2>
          <p class="mono brief">{data.incomplete.nodes}</p>
          <p class="muted">Their last reading failed, or the machine was off. A node's Hardware tab gives the cause of a failure.</p>
        </div>
      )}
      {data && data.unknown.count > 0 && (
        <div class="card">
          <h2>No version is known for {count(data.unknown.count, "node")}</h2>
          <p class="mono brief">{data.unknown.nodes}</p>
          <p class="muted">
            To read their BMCs, run <code>ferrite node firmware --refresh</code>.
          </p>
        </div>
      )}
    </div>
  );
}
