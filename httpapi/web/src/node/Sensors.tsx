// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useMemo, useRef } from "preact/hooks";
import type { Sensor } from "../api/types";
import { count, number } from "../model/format";
import { useAPI } from "../ui/hooks";
import { Mark } from "../ui/Mark";

const PAUSE_MS = 10_000;
const MAX_READINGS = 180;
const UNITS: Record<string, string> = { "degrees C": "°C", Watts: "W", Volts: "V", Amps: "A", RPM: "rpm", percent: "%" };

/** Redfish repeats IDs across sensor types. */
const keyOf = (sensor: Sensor) => `${sensor.type}/${sensor.sensor_id}`;

function Plot({ values }: { values: number[] }) {
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const series = values.length > 1 ? values : [low, low];
  const points = series.map((value, n) => `${n / (series.length - 1)},${high === low ? 0.5 : (high - value) / (high - low)}`);
  return (
    <>
      <svg class="plot" viewBox="0 0 1 1" preserveAspectRatio="none" aria-hidden="true">
        <polyline points={points.join(" ")} />
      </svg>
      <p class="muted">
        {count(values.length, "reading")}
        {low < high && `, ${number(low)} to ${number(high)}`}
      </p>
    </>
  );
}

/** A machine's sensors, with plots of the readings taken while they are shown. Alarms has the IDs of unhealthy sensors. */
export function Sensors({ uuid, alarms }: { uuid: string; alarms: string[] }) {
  const { data, error } = useAPI<{ sensors: Sensor[]; missing: string[] }>(`x/nodes/${uuid}/sensors`, PAUSE_MS);
  const history = useRef(new Map<string, number[]>()).current;
  const sensors = useMemo(() => {
    const all = data?.sensors ?? [];
    for (const sensor of all) {
      if (sensor.value !== null) history.set(keyOf(sensor), [...(history.get(keyOf(sensor)) ?? []), sensor.value].slice(-MAX_READINGS));
    }
    return [...all].sort((a, b) => Number(a.value === null) - Number(b.value === null));
  }, [data]);
  return (
    <>
      <p class="note">{error ?? (data ? `Read from the BMC every ${PAUSE_MS / 1000} s while this tab is open.` : "Asking the BMC…")}</p>
      <ul class="sensors">
        {sensors.map((sensor) => (
          <li key={keyOf(sensor)} class="card">
            <p class="inline">
              <span class="clip">{sensor.name}</span>
              {sensor.value !== null && (
                <strong class="push mono">
                  {number(sensor.value)} {UNITS[sensor.unit ?? ""] ?? sensor.unit}
                </strong>
              )}
            </p>
            {sensor.value === null ? (
              <p class={alarms.includes(sensor.sensor_id) ? "bad" : "muted"}>
                {sensor.reason || sensor.states.join(", ") || sensor.status || "no state asserted"}
              </p>
            ) : (
              <Plot values={history.get(keyOf(sensor))!} />
            )}
            {sensor.status && sensor.status !== "ok" && !sensor.reason && (
              <p class="bad">
                <Mark status="fault" />
                {sensor.status}
              </p>
            )}
          </li>
        ))}
      </ul>
      {data?.missing.map((line) => (
        <p class="note">Missing: {line}</p>
      ))}
    </>
  );
}
