// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { request } from "../api/http";
import type { Hardware } from "../api/types";
import { dateTime, number, size } from "../model/format";
import { componentName } from "../model/hardware";
import { report } from "../state/notice";
import { may } from "../state/session";
import { Facts } from "../ui/Facts";
import { useAPI } from "../ui/hooks";

/** A table of parts of one kind. Columns without any value are left out. */
function Parts({ title, parts }: { title: string; parts: Record<string, string>[] }) {
  if (!parts.length) return null;
  const columns = Object.keys(parts[0]).filter((column) => parts.some((part) => part[column]));
  return (
    <table>
      <caption>{title}</caption>
      <thead>
        <tr>
          {columns.map((column) => (
            <th>{column}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {parts.map((part) => (
          <tr>
            {columns.map((column) => (
              <td class="mono">{part[column]}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Says what a list's table cannot: that it is empty, or may lack something. */
function extent(data: Hardware, list: "disks" | "nics" | "accelerators"): string {
  const { length } = data[list];
  if (!length) return (data.unknown?.includes(list) ?? true) ? "unknown" : "none";
  return data.unknown?.includes(list) ? `${length} or more` : "";
}

function firmwareRows({ components, firmware }: Hardware): Record<string, string>[] {
  if (!components)
    return firmware.map((part) => ({ Component: componentName(part.component), Version: part.version, Device: part.device }));
  return components.map((part) => ({
    Component: componentName(part.name),
    Version: part.version || "unknown",
    Pending: part.pending,
    Device: part.label,
    Notes: [part.stale && "not in the last reading", part.read_only && "cannot be updated"].filter(Boolean).join(", "),
  }));
}

/** What inspection and the BMC have reported about a machine. It is read again when version changes. */
export function HardwareTab({ uuid, version }: { uuid: string; version: number }) {
  const path = `x/nodes/${uuid}/hardware`;
  const [asking, setAsking] = useState(false);
  const { data, error } = useAPI<Hardware>(path, 30_000, `${version}/${asking}`);

  async function refresh() {
    if (asking) return;
    setAsking(true);
    await report(request("POST", `${path}/refresh`), "The BMC has been read.");
    setAsking(false);
  }

  if (!data) return <p class="note">{error ?? "Loading…"}</p>;
  return (
    <div class="hardware">
      <div class="note buttons">
        <p>
          {data.inspected_at
            ? `Inspected ${dateTime(data.inspected_at)}.`
            : "Not inspected yet. To see disks and network cards, choose Inspect in the Provision menu while the node is manageable."}{" "}
          {data.read_at && `BMC read ${dateTime(data.read_at)}.`} {error}
        </p>
        {may("node:hardware:refresh") && (
          <button class="push" aria-disabled={asking} onClick={refresh}>
            {asking ? "Asking the BMC…" : "Read the BMC"}
          </button>
        )}
      </div>
      {data.missing.map((why) => (
        <p class="note">Incomplete: {why}</p>
      ))}
      <Facts
        facts={[
          ["Vendor", data.vendor],
          ["Model", data.model],
          ["Serial number", data.serial],
          ["Board", data.board_id],
          ["CPUs", [data.cpus && `${data.cpus} logical`, data.cpu_model].filter(Boolean).join(", ")],
          ["Architecture", data.architecture],
          ["Memory", size(data.memory_mb * 2 ** 20)],
          ["Disks", extent(data, "disks")],
          ["Network cards", extent(data, "nics")],
          ["Accelerators", extent(data, "accelerators")],
        ]}
      />
      <Parts
        title="Disks"
        parts={data.disks.map((disk) => ({
          Name: disk.name,
          Size: size(disk.size),
          Type: disk.type,
          Transport: disk.transport ?? "",
          Model: disk.model,
          "Serial number": disk.serial,
          WWN: disk.wwn,
        }))}
      />
      <Parts
        title="Network cards"
        parts={data.nics.map((nic) => ({
          Name: nic.name,
          "MAC address": nic.mac,
          Speed: nic.speed_mbps > 0 ? `${number(nic.speed_mbps / 1000)} Gbit/s` : "",
          Switch: nic.switch,
          "Switch port": nic.switch_port,
        }))}
      />
      <Parts
        title="Accelerators"
        parts={data.accelerators.map((card) => ({
          Vendor: card.vendor,
          Model: card.model || (card.pci_id ? "" : "unknown"),
          "PCI ID": card.pci_id,
          "PCI address": card.pci_address,
        }))}
      />
      <Parts title="Firmware" parts={firmwareRows(data)} />
      {data.unknown?.includes("components") && (
        <p class="note">The machine may have more firmware than is listed. A Redfish BMC can list all of it while the machine is on.</p>
      )}
    </div>
  );
}
