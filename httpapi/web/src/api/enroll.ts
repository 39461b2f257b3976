// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { base64, messageOf, request } from "./http";

/** A machine of an enrollment. It has a UUID if its node exists. */
export interface Machine {
  name: string;
  bmc: string;
  macs: string[] | null;
  uuid?: string;
  error?: string;
  ips?: string[];
  /** Why the node stays in state enroll, like "in use". */
  unverified?: string;
}

/** What the columns of a file mean. */
export interface Mapping {
  /** The field for each heading; "" leaves the column out. */
  columns?: Record<string, string>;
  ignore_other_columns?: true;
  /** Lets the file mark a node as in use that has been released or made available. */
  allow?: ["mark"];
}

/** A checked input and the machines that it describes. */
export interface Enrollment {
  input: object;
  machines: Machine[];
  /** About input that is taken as it is, but may not be meant so. */
  warnings?: string[];
}

/** Base64 adds a third, and the API takes bodies of 1 MB. */
const MAX_FILE = 750_000;

/** The most machines that the API enrolls in one request. */
const BATCH = 100;

async function upload(file: File) {
  if (file.size > MAX_FILE)
    throw new Error(`${file.name} is larger than ${MAX_FILE / 1000} KB. Split it, or use "ferrite node enroll --file".`);
  return { filename: file.name, file: base64(new Uint8Array(await file.arrayBuffer())) };
}

const post = (path: string, body: object) => request<Omit<Enrollment, "input">>("POST", path, body);

/** Has the server parse and check a file or ranges of names. Nothing is written. */
export async function planEnrollment(
  source: File | { names: string; bmcs?: string },
  defaults: Record<string, string>,
  mapping: Mapping,
): Promise<Enrollment> {
  const input = { ...(source instanceof File ? await upload(source) : source), defaults, ...mapping };
  return { input, ...(await post("x/enroll/plan", input)) };
}

/** Creates the nodes and ports in batches, and yields the results of each. */
export async function* enroll({ input, machines }: Enrollment, manage: boolean): AsyncGenerator<Machine[]> {
  for (let at = 0; at < machines.length; at += BATCH) {
    const batch = machines.slice(at, at + BATCH);
    const failed = (error: unknown) => batch.map((machine) => ({ ...machine, error: messageOf(error) }));
    yield post("x/enroll", { ...input, manage, only: batch.map(({ name }) => name) }).then((answer) => answer.machines, failed);
  }
}
