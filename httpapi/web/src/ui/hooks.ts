// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { RefObject } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { APIError, get, messageOf } from "../api/http";
import type { Size } from "../model/layout";
import { Poller } from "../state/poller";

/** The last answer, and the message and HTTP status of a later failure. */
interface Answer<T> {
  data?: T;
  error?: string;
  status?: number;
}

/** Reads an API path, and again after each pause and whenever version changes. The last answer stays until the next one comes. */
export function useAPI<T>(path: string | false, pause = 0, version: unknown = 0): Answer<T> {
  const [result, setResult] = useState<Answer<T>>({});
  const source = useMemo(() => {
    const read = async () => {
      if (!path) return;
      const outcome = await get<T>(path).then(
        (data) => ({ data }),
        (error) => ({ error: messageOf(error), status: error instanceof APIError ? error.status : 0 }),
      );
      if (source.wanted) setResult((last) => ({ data: last.data, ...outcome }));
    };
    return { poller: new Poller(read, () => pause), wanted: true };
  }, [path, pause]);
  useLayoutEffect(
    () => () => {
      source.wanted = false;
      source.poller.stop();
    },
    [source],
  );
  useLayoutEffect(() => void source.poller.refresh(), [source, version]);
  return result;
}

/** Reads something once, so that no choice of a dialog takes the place of the one that the user is making. */
export function useOnce<T>(read: () => Promise<T>): Answer<T> {
  const [result, setResult] = useState<Answer<T>>({});
  useLayoutEffect(() => {
    read().then(
      (data) => setResult({ data }),
      (error) => setResult({ error: messageOf(error) }),
    );
  }, []);
  return result;
}

/** Follows the size of an element. */
export function useSize(element: RefObject<HTMLElement | null>): Size {
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const target = element.current!;
    const measure = () => {
      const { clientWidth: width, clientHeight: height } = target;
      setSize((last) => (last.width === width && last.height === height ? last : { width, height }));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(target);
    measure();
    return () => observer.disconnect();
  }, []);
  return size;
}

/** Tells work that outlives a render whether its component is still shown. */
export function useShown(): { current: boolean } {
  const shown = useRef(true);
  useLayoutEffect(() => () => void (shown.current = false), []);
  return shown;
}
