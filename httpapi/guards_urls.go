// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"ferrite/deploy/preflight"
	"ferrite/httpapi/policy"
	"ferrite/internal/urlhosts"
	"ferrite/inventory"
	"ferrite/node"
)

// guardURL refuses a project's URL whose host is not in project_url_hosts. Any other text passes.
func (r *request) guardURL(place string, value any) error {
	text, _ := value.(string)
	if r.who.System {
		return nil
	}
	hosts := r.s.cfg.Guards.URLHosts
	if err := urlhosts.List(hosts).Check(text); err != nil {
		return refuse(node.Forbidden, "A project may not use the URL in %.200s: %s. Wanted a file on %.500s, or ask an operator to add the host.", place, err, strings.Join(hosts, ", "))
	}
	return nil
}

// guardNodeURLs checks the URLs that a request writes into a node. It looks at every key, so that it also covers those of later drivers.
// A value that stays passes, because an operator may have set it. old is nil for a new node.
func (r *request) guardNodeURLs(old, next *node.Node) error {
	if old == nil {
		old = &node.Node{}
	}
	if err := cmp.Or(r.guardMembers("driver_info", old.DriverInfo, next.DriverInfo), r.guardMembers("instance_info", old.InstanceInfo, next.InstanceInfo)); err != nil {
		return err
	}
	if err := r.guardImages(node.AgentImageKeys, old.DriverInfo, next.DriverInfo); err != nil {
		return err
	}
	return r.guardImages(node.InstanceImageKeys, old.InstanceInfo, next.InstanceInfo)
}

// guardImages refuses an image that a project writes into a node and may not use (A6).
func (r *request) guardImages(keys []string, old, next map[string]any) error {
	if r.who.System {
		return nil
	}
	for _, key := range keys {
		if text, _ := next[key].(string); text != "" && old[key] != text {
			if err := r.s.cfg.Preflight.MayName(context.Background(), r.caller(), key, text); err != nil {
				return err
			}
		}
	}
	return nil
}

// caller is the sender of the request, for the servers of images.
func (r *request) caller() preflight.Caller {
	who := preflight.Caller{Token: r.token, Admin: r.who.Role == policy.Admin || r.admin, Waits: r.leave}
	if !r.who.System {
		who.Project = r.who.Project
	}
	return who
}

func (r *request) guardMembers(field string, old, next map[string]any) error {
	if r.who.System || len(r.s.cfg.Guards.URLHosts) == 0 {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(next)) {
		text, _ := next[key].(string)
		noFile := field == "driver_info" && r.namesNoFile(key)
		if old[key] == text || noFile || r.s.cfg.Preflight.Guards(text) {
			continue
		}
		if err := r.guardURL(field+"."+key, text); err != nil {
			return err
		}
	}
	return nil
}

// namesNoFile reports whether a key of driver_info is the BMC's address, which has a guard of its own, or the agent's proxy.
func (r *request) namesNoFile(key string) bool {
	return key == "image_http_proxy" || key == "image_https_proxy" || slices.Contains(r.s.cfg.Hardware.Drivers().AddressKeys(), key)
}

// guardProvisionURLs checks a provision request before anything is fetched for it. A deployment also checks the instance's stored URLs,
// which may be older than the setting. runbook says that the steps are a runbook's, which runbookFor has checked.
func (r *request) guardProvisionURLs(n *node.Node, m node.SetProvision, runbook bool) error {
	if m.Deploys() {
		instance := n.InstanceInfo
		if m.Configdrive != nil {
			instance = node.With(instance, "configdrive", m.Configdrive)
		}
		if err := r.guardMembers("instance_info", nil, instance); err != nil {
			return err
		}
	}
	if runbook {
		return nil
	}
	return r.guardStepURLs(slices.Concat(m.CleanSteps, m.DeploySteps, m.ServiceSteps))
}

// guardRunbookURLs checks the steps that m writes. Only system users write deploy templates.
func (r *request) guardRunbookURLs(x any, m node.Msg) error {
	switch m := m.(type) {
	case inventory.Create[inventory.Runbook]:
		return r.guardStepURLs(x.(*inventory.Runbook).Steps)
	case inventory.Update[inventory.Runbook]:
		if slices.Contains(m.Changed, "steps") {
			return r.guardStepURLs(m.Want.Steps)
		}
	}
	return nil
}

func (r *request) guardStepURLs(steps []node.StepSpec) (err error) {
	for _, st := range steps {
		err = cmp.Or(err, r.guardArgument("step "+st.Interface+"."+st.Step, st.Args))
	}
	return err
}

func (r *request) guardArgument(place string, v any) (err error) {
	switch v := v.(type) {
	case map[string]any:
		for _, item := range v {
			err = cmp.Or(err, r.guardArgument(place, item))
		}
	case []any:
		for _, item := range v {
			err = cmp.Or(err, r.guardArgument(place, item))
		}
	default:
		err = r.guardURL(place, v)
	}
	return err
}
