// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/node/inventory/ruletext"
	"ferrite/node/inventory/wire"
)

// act runs one action.
func (r *run) act(op string, a arguments) error {
	switch op {
	case "fail":
		return errors.New(text(a["msg"]))
	case "log":
		r.log(text(a["msg"]))
		return nil
	case "set-capability":
		return r.stageCapability(text(a["name"]), text(a["value"]))
	case "unset-capability":
		return r.stageCapability(text(a["name"]), "")
	case "add-trait":
		return r.addTrait(text(a["name"]))
	case "remove-trait":
		r.Want.Traits = slices.DeleteFunc(slices.Clone(r.Want.Traits), func(t string) bool { return t == a["name"] })
		delete(r.shown, "traits")
		return nil
	case "api-call":
		call, _ := copied(map[string]any(a)).(map[string]any) // later actions edit the plugin data in place
		if r.Webhooks = append(r.Webhooks, call); len(r.Webhooks) > maxWebhooks {
			return fmt.Errorf("wanted at most %d api-call actions for one node", maxWebhooks)
		}
		return nil
	default:
		return r.editAction(op, a)
	}
}

// editAction runs the actions named VERB-TARGET, such as extend-port-attribute.
func (r *run) editAction(op string, a arguments) error {
	verb, target, _ := strings.Cut(op, "-")
	c, known := map[string]change{
		"set": set(a["value"]), "extend": {value: a["value"], extend: true, unique: isTrue(a["unique"])}, "del": {remove: true}, "unset": {remove: true},
	}[verb]
	path, err := ruletext.Path(text(a["path"]), wire.MaxDepth)
	switch {
	case err != nil:
		return err
	case known && target == "attribute":
		return r.stage(ofNode, path, c)
	case known && target == "plugin-data":
		return r.editPlugin(path, c)
	case known && target == "port-attribute":
		i := r.port(text(a["port_id"]))
		if i < 0 {
			return fmt.Errorf("the node has no port %.60q: wanted a MAC address or UUID of one", text(a["port_id"]))
		}
		return r.stage(i, path, c)
	default:
		return fmt.Errorf("this conductor does not know action %q: upgrade it", op)
	}
}

func (r *run) addTrait(name string) error {
	traits := append(slices.Clone(r.Want.Traits), name)
	slices.Sort(traits)
	r.Want.Traits = slices.Compact(traits)
	delete(r.shown, "traits")
	return cmp.Or(wire.CheckTrait(name), wire.CheckTraitCount(len(r.Want.Traits)))
}
