// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/node/inventory"
)

// arguments of a condition or action by name, placeholders replaced.
type arguments map[string]any

// runRules applies the rules, highest priority first. Each sees the changes of those before it.
func (r *run) runRules(rules []*inventory.InspectionRule) error {
	slices.SortStableFunc(rules, func(a, b *inventory.InspectionRule) int { return cmp.Compare(b.Priority, a.Priority) })
	for _, rule := range rules {
		logged := len(r.Log)
		where, err := r.runRule(rule)
		if rule.Sensitive {
			r.Log = r.Log[:logged]
		}
		switch {
		case err != nil && rule.Sensitive:
			return fmt.Errorf("inspection rule %s, %s failed; the rule is sensitive, so the reason is not shown", rule.UUID, where)
		case err != nil:
			return fmt.Errorf("inspection rule %s, %s: %w", rule.UUID, where, err)
		}
	}
	return nil
}

// runRule names the operation that failed in where.
func (r *run) runRule(rule *inventory.InspectionRule) (where string, err error) {
	for i, condition := range rule.Operations("conditions") {
		if ok, err := r.holds(condition); err != nil || !ok {
			return fmt.Sprintf("condition %d", i+1), err
		}
	}
	if r.needsMissingField(rule) {
		return "", nil
	}
	for i, action := range rule.Operations("actions") {
		op := text(at(action, "op"))
		if err := r.flushed(r.each(action, op, true, func(a arguments) error { return r.act(op, a) })); err != nil {
			return fmt.Sprintf("action %d", i+1), err
		}
	}
	return "", nil
}

// needsMissingField reports whether a rule would store a missing field that it guards with !is-none. As in Ironic, such a field passes
// the condition. The rule's author still means the actions not to run, and they could only fail.
func (r *run) needsMissingField(rule *inventory.InspectionRule) bool {
	return slices.ContainsFunc(rule.Operations("conditions"), func(condition any) bool {
		if at(condition, "op") != "!is-none" {
			return false
		}
		s := scope{run: r}
		s.expand(at(condition, "args"))
		return s.missing != "" && slices.ContainsFunc(rule.Operations("actions"), func(action any) bool {
			return !onlyReports(text(at(action, "op"))) && strings.Contains(text(action), strings.TrimSuffix(s.missing, "}"))
		})
	})
}

// onlyReports says whether an action takes a missing field as its text.
func onlyReports(op string) bool { return op == "log" || op == "fail" }

// each calls do for every item of an operation's loop, or once if it has none.
func (r *run) each(operation any, op string, action bool, do func(arguments) error) error {
	loop := at(operation, "loop")
	items, _ := loop.([]any)
	if len(items) == 0 {
		items = []any{loop}
	}
	for _, item := range items {
		s := scope{run: r, action: action}
		s.item = s.expand(item)
		given := s.expand(at(operation, "args"))
		if s.err != nil {
			return s.err
		}
		if action && s.missing != "" && !onlyReports(op) { // Ironic would store the placeholder's text
			return fmt.Errorf("%s does not exist: guard the rule with a condition, or correct the name", s.missing)
		}
		if err := do(inventory.NamedArguments(op, given)); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) holds(condition any) (bool, error) {
	op, negated := strings.CutPrefix(text(at(condition, "op")), "!")
	var results []bool
	err := r.each(condition, op, false, func(a arguments) error {
		ok, err := evaluate(op, a)
		results = append(results, ok != negated)
		return err
	})
	if err != nil {
		return false, err
	}
	switch at(condition, "multiple") {
	case "all":
		return !slices.Contains(results, false), nil
	case "first":
		return results[0], nil
	case "last":
		return results[len(results)-1], nil
	default:
		return slices.Contains(results, true), nil
	}
}
