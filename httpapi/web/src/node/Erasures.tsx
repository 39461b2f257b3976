// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { count, dateTime, size } from "../model/format";
import type { Status } from "../model/status";
import { useAPI } from "../ui/hooks";
import { Mark } from "../ui/Mark";

/** The record of one erasure. */
interface Erasure {
  uuid: string;
  finished_at: string;
  result: string;
  error?: string;
  operation: string;
  user?: string;
  former?: { lessee?: string; instance_uuid?: string; instance_name?: string };
  steps?: { name: string; result: string }[];
  disks?: { serial?: string; wwn?: string; device?: string; model?: string; bytes?: number; result: string; method?: string }[];
  unlisted_disks?: number;
}

const MARKS: Record<string, Status> = { erased: "on", spared: "off", failed: "fault", missed: "fault", partial: "fault" };

function Result({ result }: { result: string }) {
  return (
    <>
      <Mark status={MARKS[result] ?? "held"} /> {result}
    </>
  );
}

function describe({ operation, user, former }: Erasure): string {
  const instance = former?.instance_name ?? former?.instance_uuid;
  const parts = [
    user ? `${operation} by ${user}` : operation,
    former?.lessee && `former lessee ${former.lessee}`,
    instance && `instance ${instance}`,
  ];
  return parts.filter(Boolean).join(", ");
}

function Rows({ erasure }: { erasure: Erasure }) {
  return (
    <tbody>
      <tr>
        <td class="mono">
          {new Date(erasure.finished_at).getFullYear()} {dateTime(erasure.finished_at)}
        </td>
        <td>
          <Result result={erasure.result} />
        </td>
        <td class="wide">
          {describe(erasure)}
          <div class="muted">{erasure.steps?.map(({ name, result }) => `${name} ${result}`).join(", ")}</div>
          {erasure.error && <div>{erasure.error}</div>}
          {erasure.unlisted_disks && <div>The record has no room for {count(erasure.unlisted_disks, "more disk")}.</div>}
        </td>
      </tr>
      {erasure.disks?.map((disk) => (
        <tr class="muted">
          <td class="mono">{disk.serial ?? disk.wwn ?? disk.device}</td>
          <td>
            <Result result={disk.result} />
          </td>
          <td class="wide">
            {[disk.model, size(disk.bytes ?? 0), disk.result === "erased" && `method: ${disk.method ?? "not reported"}`]
              .filter(Boolean)
              .join(", ")}
          </td>
        </tr>
      ))}
    </tbody>
  );
}

/** The erasures of a node, the newest first, each with its disks. */
export function Erasures({ uuid, version }: { uuid: string; version: unknown }) {
  const { data, error } = useAPI<{ erasures: Erasure[]; next_marker?: string }>(`x/erasures?node_uuid=${uuid}`, 0, version);
  const erasures = [...(data?.erasures ?? [])].reverse();
  return (
    <>
      {error && <p class="note">{error}</p>}
      {data?.next_marker && (
        <p class="note">
          The newest records are missing here. <code>ferrite node erasures {uuid}</code> lists all.
        </p>
      )}
      {data && erasures.length === 0 && <p class="note">No erasure was found.</p>}
      {erasures.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Time and disks</th>
              <th>Result</th>
              <th>Details</th>
            </tr>
          </thead>
          {erasures.map((erasure) => (
            <Rows key={erasure.uuid} erasure={erasure} />
          ))}
        </table>
      )}
    </>
  );
}
