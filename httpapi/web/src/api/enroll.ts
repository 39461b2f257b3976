// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { APIError, backoff, base64, request } from "./http";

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
  /** Its verdict is still to come. */
  verifying?: boolean;
  verification_error?: string;
  serial_check?: string;
  /** The columns in which its node keeps other values. */
  unapplied?: string[];
  warnings?: string[];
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

/** How often a request is sent whose answer does not come. */
const TRIES = 6;

async function upload(file: File) {
  if (file.size > MAX_FILE) throw new Error(`${file.name} is larger than ${MAX_FILE / 1000} KB. Split it, or use "ferrite node enroll".`);
  const content = await file.arrayBuffer().catch(() => {
    // A browser does not let a page read a file that was saved after it was chosen.
    throw new Error(`${file.name} has changed or moved since you chose it. Choose it again.`);
  });
  return { filename: file.name, file: base64(new Uint8Array(content)) };
}

const post = (path: string, body: object) => request<Omit<Enrollment, "input">>("POST", path, body);

/** Has the server parse and check a file or ranges of names. Nothing is written. */
export async function planEnrollment(
  source: File | { names: string; bmcs?: string },
  defaults: Record<string, string>,
  mapping: Mapping,
): Promise<Enrollment> {
  const input = { ...(source instanceof File ? await upload(source) : source), defaults, ...mapping, manage: true };
  return { input, ...(await post("x/enroll/plan", input)) };
}

const pause = (round: number) => new Promise((done) => setTimeout(done, backoff(round)));

const isUnanswered = (error: unknown) => error instanceof APIError && [0, 502, 503, 504].includes(error.status);

/** Sends a request until it is answered. That is safe, because enrolling creates only what is missing. */
async function send(path: string, body: object, round = 1): Promise<{ machines: Machine[]; repeated: boolean }> {
  try {
    return { ...(await post(path, body)), repeated: round > 1 };
  } catch (error) {
    if (!isUnanswered(error) || round === TRIES) throw error;
    await pause(round);
    return send(path, body, round + 1);
  }
}

async function create(input: object, batch: Machine[]): Promise<Machine[]> {
  const { machines, repeated } = await send("x/enroll", { ...input, only: batch.map(({ name }) => name) });
  // A repeat can collide with the request whose answer was lost, while that is still creating the same nodes.
  const collided = machines.filter((machine) => repeated && machine.error);
  return collided.length ? [...machines, ...(await create(input, collided))] : machines;
}

/** Creates the nodes and ports in batches, and follows their verification. It yields the latest verdict on each machine, by name. */
export async function* enroll({ input, machines }: Enrollment, manage: boolean): AsyncGenerator<Map<string, Machine>> {
  const latest = new Map<string, Machine>();
  for (let at = 0; at < machines.length; at += BATCH) {
    for (const machine of await create({ ...input, manage }, machines.slice(at, at + BATCH))) latest.set(machine.name, machine);
    yield new Map(latest);
  }
  for (let round = 0; [...latest.values()].some((machine) => machine.verifying); round++) {
    await pause(round);
    // Only a plan will do, because a repeat of the request would try a refused login again.
    for (const machine of (await send("x/enroll/plan", input)).machines) {
      const before = latest.get(machine.name);
      if (before?.verifying) latest.set(machine.name, { ...machine, macs: before.macs });
    }
    yield new Map(latest);
  }
}
