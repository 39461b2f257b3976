// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"encoding/json"

	"github.com/hashicorp/terraform-plugin-framework/diag"
)

// These are the keys of the notes that Terraform keeps with an instance, and does not show.
const (
	aliasNote       = "alias"       // the alias of an imported instance's image
	predecessorNote = "predecessor" // the ID that a plan has seen; Terraform plans a replacement again without the state
	successorNote   = "successor"   // the machine.Successor for which a plan destroys the instance
)

// alias is two names or URLs that had the same content at an import.
type alias struct{ OfNode, OfFile string }

// notes is a resource's private state.
type notes interface {
	GetKey(ctx context.Context, key string) ([]byte, diag.Diagnostics)
	SetKey(ctx context.Context, key string, value []byte) diag.Diagnostics
}

// readNote returns the zero value if there is no such note.
func readNote[T any](ctx context.Context, from notes, key string) (value T) {
	data, _ := from.GetKey(ctx, key) // only a reserved key fails
	_ = json.Unmarshal(data, &value)
	return value
}

func writeNote(ctx context.Context, to notes, key string, value any) {
	data, _ := json.Marshal(value) // notes are plain data
	to.SetKey(ctx, key, data)
}
