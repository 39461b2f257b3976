// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "ferrite/internal/redact"

// SecretSetting reports whether the name of a BIOS setting suggests a secret value.
func SecretSetting(name string) bool { return SecretKey(name) }

// ShownArgs returns the step's arguments for notifications, and for callers who may not write them.
func (st StepSpec) ShownArgs() map[string]any { return shownArgument(st.Args) }

// OwnArgs returns the step's arguments for callers who may write them, and who compare them with what they wrote: only what looks like a
// secret is masked.
func (st StepSpec) OwnArgs() map[string]any {
	masked, _ := masking{WriteOnlyKey, redact.NamedURLSecrets, true}.object(st.Args)
	return masked
}

func shownArgument(args map[string]any) map[string]any {
	masked, _ := masking{SecretKey, MaskURLs, true}.object(args)
	return masked
}
