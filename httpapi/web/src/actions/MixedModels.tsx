// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

interface Props {
  /** Why the plan refuses the whole job. */
  refusal?: string;
  allowed: boolean;
  onChange: (allowed: boolean) => void;
}

/** Asks for consent if one firmware image would go to machines that differ. */
export function MixedModels({ refusal, allowed, onChange }: Props) {
  return (
    <>
      {refusal && (
        <p class="error" role="alert">
          {refusal}
        </p>
      )}
      {(allowed || refusal) && (
        <label class="inline error">
          <input
            type="checkbox"
            name="allow_mixed_models"
            required
            checked={allowed}
            onChange={(event) => onChange(event.currentTarget.checked)}
          />
          The image suits all these machines.
        </label>
      )}
    </>
  );
}
