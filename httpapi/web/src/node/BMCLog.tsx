// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import type { LogEntry } from "../api/types";
import { dateTime } from "../model/format";
import { toHealth } from "../model/health";
import { useAPI } from "../ui/hooks";
import { HealthState } from "../ui/Mark";

const LIMIT = 200;

/** IPMI's record types from this one on are the vendors' own. */
const FIRST_VENDOR_RECORD = 0xc0;

function describe({ record_type, event, sensor_type, asserted }: LogEntry): string {
  if (record_type >= FIRST_VENDOR_RECORD) return `vendor-specific, type 0x${record_type.toString(16)}`;
  return (event || sensor_type || "unknown") + (asserted ? "" : " (over)");
}

/** A BMC's log goes back for years. */
const withYear = (time: string) => `${new Date(time).getFullYear()} ${dateTime(time)}`;

function Entries({ uuid }: { uuid: string }) {
  const { data, error } = useAPI<{ events: LogEntry[]; missing: string[] }>(`x/nodes/${uuid}/events?limit=${LIMIT}`);
  if (!data) return <p class="note">{error ?? "Asking the BMC…"}</p>;
  const hasSeverity = data.events.some(({ severity }) => severity);
  return (
    <>
      {data.missing.map((line) => (
        <p class="note">Missing: {line}</p>
      ))}
      {data.events.length + data.missing.length === 0 && <p class="note">The log is empty.</p>}
      {data.events.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Time</th>
              <th>ID</th>
              {hasSeverity && <th>Severity</th>}
              <th>Sensor</th>
              <th>Event</th>
            </tr>
          </thead>
          <tbody>
            {[...data.events].reverse().map((entry) => (
              <tr>
                <td class="mono muted">{entry.time ? withYear(entry.time) : "unknown"}</td>
                <td class="mono muted">{entry.entry_id ?? entry.id}</td>
                {hasSeverity && <td>{entry.severity && <HealthState health={toHealth(entry.severity)} />}</td>}
                <td class="muted">{entry.sensor_id}</td>
                <td class="wide">{describe(entry)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </>
  );
}

/** The newest entries of a machine's event log. It is read only on request, because that keeps a BMC busy. */
export function BMCLog({ uuid }: { uuid: string }) {
  const [readings, setReadings] = useState(0);
  return (
    <>
      <p class="note inline">
        Up to {LIMIT} entries of the BMC's event log, the newest first. The times are by the BMC's clock.
        <button class="push" onClick={() => setReadings(readings + 1)}>
          Read again
        </button>
      </p>
      <Entries key={readings} uuid={uuid} />
    </>
  );
}
