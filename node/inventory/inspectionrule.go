// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"time"

	"ferrite/node"
)

// InspectionRule says what is done to a node when it has been inspected and some conditions hold (spec api-endpoints.md, inspection_rules).
type InspectionRule struct {
	UUID        string
	Description string `patch:"description"`
	Phase       string `patch:"phase"`     // "main"
	Priority    int    `patch:"priority"`  // 0 to MaxPriority; the highest runs first
	Sensitive   bool   `patch:"sensitive"` // irreversible: its operations are sealed and never shown
	// Does has the operations, below "conditions" and "actions". Those of a sensitive rule are one level deeper, below a key whose value is
	// sealed. Read them by Operations.
	Does      map[string]any `patch:"conditions,actions"`
	CreatedAt time.Time
	UpdatedAt time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

const (
	// MaxPriority is the highest priority that a user may set; built-in rules may be above it, and below 0.
	MaxPriority = 9999
	// mainPhase is the only one that Ironic has.
	mainPhase = "main"
	// secretly is the key below which a sensitive rule keeps its operations; node.SecretKey matches it.
	secretly = "secret"
)

// InspectionRuleRules are the rules for inspection rules.
var InspectionRuleRules = resource(Resource[InspectionRule]{
	Object: "inspectionrule", Title: "Inspection rule",
	Head: func(x *InspectionRule) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Settle: func(_ Around, x *InspectionRule) error {
		if x.Priority < 0 || x.Priority > MaxPriority {
			return no(node.Invalid, "Priority must be between 0 and %d for user-defined rules, found %d.", MaxPriority, x.Priority)
		}
		return x.Settle()
	},
	Allow: func(_ Around, old, next *InspectionRule) error {
		if old != nil && next != nil && old.Sensitive && !next.Sensitive {
			return no(node.Invalid, "Inspection rules cannot have the sensitive flag unset.")
		}
		return nil
	},
})

// Settle validates a rule, except for its priority, and normalizes it for storage.
func (x *InspectionRule) Settle() error {
	x.Phase = cmp.Or(x.Phase, mainPhase)
	if x.Phase != mainPhase {
		return no(node.Invalid, "Invalid phase: %s. Valid phases are: %s", x.Phase, mainPhase)
	}
	for _, of := range []operators{conditions, actions} {
		if err := of.check(x.Operations(of.name)); err != nil {
			return no(node.Invalid, "Validation failed for inspection rule: %s", err)
		}
	}
	if len(x.Operations("actions")) == 0 {
		return no(node.Invalid, "Validation failed for inspection rule: actions: [] is too short, wanted at least one action")
	}
	if _, deep := x.Does[secretly]; x.Sensitive && !deep {
		x.Does = map[string]any{secretly: x.Does}
	}
	return nil
}

// Operations are the "conditions" or the "actions", each an object with op, args, and for some a loop.
func (x *InspectionRule) Operations(name string) []any {
	m := x.Does
	if deep, ok := m[secretly].(map[string]any); ok {
		m = deep
	}
	list, _ := m[name].([]any)
	return list
}

// SetOperations replaces the conditions or the actions.
func (x *InspectionRule) SetOperations(name string, list []any) {
	if deep, ok := x.Does[secretly].(map[string]any); ok {
		x.Does = map[string]any{secretly: node.With(deep, name, list)}
		return
	}
	x.Does = node.With(x.Does, name, list)
}
