// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Hardware, NodeDetail } from "../api/types";
import { addressesOf, networkOf } from "../model/address";
import { size, text } from "../model/format";
import type { Row } from "../model/row";
import { may } from "../state/session";
import { Field } from "../ui/Form";
import { useAPI } from "../ui/hooks";

/** The choice of the disk to overwrite. Without a row it applies to several nodes, each with its own inventory. */
export function RootDisk({ row, node }: { row?: Row; node?: NodeDetail }) {
  const { data, error } = useAPI<Hardware>(!!row && may("node:inventory:get") && `x/nodes/${row.uuid}/hardware`);
  const hint = text(node?.instance_info.root_device ?? node?.properties.root_device);
  const usual = hint
    ? `The node's hint ${hint}`
    : node
      ? "The agent's choice: the smallest disk of 4 GiB or more"
      : "The node's hint, or the agent's choice";
  return (
    <label>
      Root disk
      <select name="root_disk">
        <option value="">{usual}</option>
        {!row && ["smallest", "largest"].map((rule) => <option value={rule}>The {rule} disk of each inventory</option>)}
        {data?.disks.map((disk) => {
          // The server turns a device's name into a stable hint. Redfish's names mean nothing to the agent.
          const id = disk.name.startsWith("/dev/") ? disk.name : disk.serial || disk.wwn;
          return (
            <option value={id} disabled={!id}>
              {[disk.name, size(disk.size), disk.transport, disk.model, disk.serial].filter(Boolean).join(" · ")}
            </option>
          );
        })}
      </select>
      {error ?? (data?.disks.length === 0 && "Inspect the node to choose among its disks.")}
    </label>
  );
}

/** The static address of one node. */
export function Address({ row, node }: { row: Row; node?: NodeDetail }) {
  const ports = useAPI<{ ports: { address: string }[] }>(`nodes/${row.uuid}/ports`).data?.ports ?? [];
  return (
    <>
      <div class="fields">
        <Field name="ip" label="Address/prefix length" placeholder={addressesOf(node && networkOf(node)).join(" ") || "by DHCP"} />
        <Field name="gateway" label="Gateway" />
        <Field name="dns" label="DNS servers" />
      </div>
      {ports.length > 1 && (
        <label>
          Port that gets a new address
          <select name="mac">
            <option value="">Choose…</option>
            {ports.map(({ address }) => (
              <option key={address}>{address}</option>
            ))}
          </select>
        </label>
      )}
    </>
  );
}
