// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Fields } from "./columns";
import { text } from "./format";

/** The fields that may hold the address of a node's BMC. */
export const BMC_FIELDS = ["driver_info.ipmi_address", "driver_info.redfish_address", "driver_info.plugin_address"];

/** Returns the host of an address or URL in lower case, without brackets and port. */
export function hostOf(address: string): string {
  const authority = /^(?:\w+:\/\/)?(?:[^/]*@)?([^/]*)/.exec(address.trim().toLowerCase())![1];
  return /^\[(.*)\]/.exec(authority)?.[1] ?? authority.replace(/^([^:]*):\d+$/, "$1");
}

/** Returns the host of a node's BMC, or "". */
export const bmcOf = (fields: Fields) => hostOf(text(BMC_FIELDS.map((name) => fields[name]).find(Boolean)));

/** Reports whether a host is a complete IPv4 address. */
export const isIPv4 = (host: string) => /^(\d{1,3}\.){3}\d{1,3}$/.test(host);

/** Returns the /24 network that holds all hosts, or "". */
export function commonSubnet(hosts: string[]): string {
  const prefix = hosts[0].replace(/\d+$/, "");
  return isIPv4(hosts[0]) && hosts.every((host) => host.startsWith(prefix)) ? `${prefix}0/24` : "";
}
