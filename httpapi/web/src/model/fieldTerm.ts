// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The filter's terms on fields of the conductor's list.

import { hostOf, isIPv4 } from "./bmc";
import { type Field, macDigits, readerOf } from "./fields";
import { versionsOf } from "./hardware";
import { namePattern } from "./names";
import type { Row } from "./row";

/** One of a term's alternatives, in lower case. */
export interface Wanted {
  text: string;
  isPattern: boolean;
}

/** Returns the host of an address, with IPv6 in its shortest form. */
export function canonicalHost(address: string): string {
  const host = hostOf(address).replace(/%.*/, "");
  try {
    return host.includes(":") ? new URL(`http://[${host}]`).hostname.slice(1, -1) : host;
  } catch {
    return host;
  }
}

const asNumber = (ip: string) => ip.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);

/** Compiles an IPv4 network like 10.0.0.0/24. Any other text gives undefined, also a host with its prefix length. */
function network(text: string): ((host: string) => boolean) | undefined {
  const [address, bits] = text.split("/");
  const size = 2 ** (32 - Number(bits));
  if (!isIPv4(address) || asNumber(address) % size !== 0) return undefined;
  const first = asNumber(address);
  return (host) => isIPv4(host) && asNumber(host) >= first && asNumber(host) < first + size;
}

const SPELLINGS: Partial<Record<Field["kind"], (text: string) => string>> = { mac: macDigits, ip: canonicalHost, host: canonicalHost };

function fitter(field: Field, { text, isPattern }: Wanted): (value: string) => boolean {
  const spell = SPELLINGS[field.kind] ?? ((value: string) => value);
  const pattern = isPattern && namePattern(field.kind === "mac" ? text.replace(/[:.]/g, "") : text);
  const wanted = spell(text);
  const fits = pattern || (spell === canonicalHost && network(text)) || ((value: string) => value === wanted);
  // As in selectors, "*" finds the nodes that have a value.
  return (value) => (value === "" ? text === "" : fits(spell(value.toLowerCase())));
}

/** Tests each of a field's values. It gives undefined for a node whose field has not been read yet. */
export function anyValue(field: Field, fits: (value: string) => boolean): (row: Row) => boolean | undefined {
  const read = readerOf(field.name);
  return (row) => {
    const value = read(row);
    if (value === undefined) return undefined;
    return typeof value === "string" ? fits(value) : value.length ? value.some(fits) : fits("");
  };
}

/** Compiles FIELD:VALUE,VALUE. */
export function fieldTerm(field: Field, alternatives: Wanted[]) {
  const fitters = alternatives.map((wanted) => fitter(field, wanted));
  return anyValue(field, (value) => fitters.some((fits) => fits(value)));
}

/** Compiles firmware.COMPONENT:VALUE,VALUE, which compares text. Only the conductor orders versions. */
export function firmwareTerm(component: string, alternatives: Wanted[]) {
  const fitters = alternatives.map((wanted) => fitter({ name: component, title: "", kind: "text" }, wanted));
  const fits = (version: string) => fitters.some((fitsOne) => fitsOne(version));
  return (row: Row) => {
    const versions = versionsOf(row.machine.firmware, component);
    return versions.length ? versions.some(fits) : fits("");
  };
}
