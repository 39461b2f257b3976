// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { isIPv4 } from "./bmc";
import { text } from "./format";

/** Lists the static addresses in a node's network_data, which may hold any JSON. */
export function addressesOf(networkData: Record<string, unknown> | null | undefined): string[] {
  const networks = networkData?.networks;
  if (!Array.isArray(networks)) return [];
  return networks
    .map((network) => text(network?.ip_address).split("/")[0])
    .filter((ip) => isIPv4(ip) || /^([\da-f]{0,4}:){2,7}[\da-f]{0,4}$/i.test(ip));
}

/** Returns the network_data that a node's instance uses: its own, or else the node's. */
export function networkOf(node: {
  network_data: Record<string, unknown> | null;
  instance_info: Record<string, unknown>;
}): Record<string, unknown> | null {
  const own = node.instance_info.network_data as Record<string, unknown> | undefined;
  return addressesOf(own).length ? own! : node.network_data;
}

/** Returns the command that logs in to an instance, or "". It is pasted into shells, so a user name with other characters is left out. */
export function sshCommand(networkData: Record<string, unknown> | null, user: unknown): string {
  const [address] = addressesOf(networkData);
  if (!address) return "";
  return /^\w[\w.-]*$/.test(text(user)) ? `ssh ${user}@${address}` : `ssh ${address}`;
}
