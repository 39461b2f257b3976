// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { NodeDetail } from "../api/types";
import { leavesDisks } from "../model/actions";
import { addressesOf, networkOf } from "../model/address";
import { size } from "../model/format";
import { rackName } from "../model/place";
import type { Row } from "../model/row";
import { changedSinceInstall, type TimelineEvent } from "../model/timeline";
import { me } from "../state/session";
import { portsVersion } from "../state/watch";
import { Facts } from "../ui/Facts";
import { useAPI } from "../ui/hooks";

/** The stages of an installation. */
const INSTALLER_STAGES: Record<string, string> = {
  offered: "has not booted",
  asked: "is being loaded",
  booted: "has booted",
  running: "has started",
  finished: "has finished",
};

/** What the record says about the machine, its BMC and its instance. */
export function NodeFacts({ row, node, events }: { row: Row; node: NodeDetail; events: TimelineEvent[] }) {
  // A project cannot watch ports.
  const ports =
    useAPI<{ ports: { address: string }[] }>(`nodes/${row.uuid}/ports`, me.value?.system ? 10_000 : 700, portsVersion.value).data?.ports ??
    [];
  const { vendor, cpus, cpu_arch, memory_mb, local_gb } = node.properties;
  const { image_name: imageName, image_source: imageSource } = node.instance_info;
  const image = row.provision === "active" && changedSinceInstall(events) ? "Image of the next rebuild" : "Image";
  const installer = node.driver_internal_info?.installer;
  // Each driver has its own prefix for the same keys.
  const bmc = (key: string) => Object.entries(node.driver_info).find(([name]) => name.slice(name.indexOf("_") + 1) === key)?.[1];
  return (
    <>
      <Facts
        title="Machine"
        facts={[
          ["UUID", row.uuid],
          ["Description", node.description],
          ["Vendor", row.machine.vendor || vendor],
          ["Model", row.machine.model],
          ["Serial number", row.machine.serial],
          ["CPUs", row.machine.cpus || cpus],
          ["Architecture", cpu_arch],
          ["Memory", size(Number(row.machine.memory || memory_mb) * 2 ** 20)],
          ["Disk", size(Number(local_gb) * 2 ** 30)],
          ["Place", [rackName(row), row.unit && `unit ${row.unit}`].filter(Boolean).join(", ")],
          ["Class", row.resourceClass],
          ["Traits", node.traits.join("\n")],
          ["Boot mode", node.boot_mode],
          ["Deploy interface", leavesDisks(row) ? "fake: writes and erases no disk" : row.deployInterface],
          ["Ports", ports.map((port) => port.address).join("\n")],
          ["Retired", node.retired ? "yes" : ""],
        ]}
      />
      <Facts
        title="BMC"
        facts={[
          ["Address", bmc("address")],
          ["Port", bmc("port")],
          ["User", bmc("username")],
          ["Driver", row.driver],
          ["Conductor", row.conductor],
          ["Group", node.conductor_group],
        ]}
      />
      <Facts
        title="Instance"
        facts={[
          ["Name", row.instance],
          ["UUID", node.instance_uuid],
          ["Address", addressesOf(networkOf(node)).join("\n")],
          ["Owner", row.owner],
          ["Lessee", node.lessee],
          [leavesDisks(row) ? "Image (not written)" : image, imageName || imageSource],
          ["Image source", imageName ? imageSource : ""],
          ["Installer", installer && `${installer.iso ?? installer.kernel}\n${INSTALLER_STAGES[installer.stage] ?? installer.stage}`],
          ["Protected", node.protected ? ["yes", node.protected_reason].filter(Boolean).join(": ") : ""],
        ]}
      />
      <Facts title="Extra" facts={Object.entries(node.extra)} />
    </>
  );
}
