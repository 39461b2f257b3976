// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"ferrite/deploy/instance"
	"ferrite/internal/netutil/urlhosts"
	"ferrite/node"
)

// GuardURL refuses a project's URL whose host is not in project_url_hosts. Any other text passes.
func (c Caller) GuardURL(place string, value any) error {
	text, _ := value.(string)
	if c.Who.System {
		return nil
	}
	err := urlhosts.List(c.URLHosts).Check(text)
	switch {
	case err == nil, len(c.URLHosts) == 0 && c.isNamedImage(text):
		return nil
	case len(c.URLHosts) == 0:
		return refuse(node.Forbidden, `A project may not use the URL in %.200s: %s, which is empty. Use an image of "ferrite image list" or of Glance, or ask an operator to add the host.`, place, err)
	default:
		return refuse(node.Forbidden, "A project may not use the URL in %.200s: %s. Wanted a file on %.500s, or ask an operator to add the host.", place, err, strings.Join(c.URLHosts, ", "))
	}
}

// isNamedImage reports whether an admin has offered a URL to all projects.
func (c Caller) isNamedImage(url string) bool {
	images, _ := c.Images.List() // a catalog that cannot be read offers nothing
	return slices.ContainsFunc(images, func(image instance.Image) bool { return image.URL == url })
}

// GuardNodeURLs checks the URLs that a request writes into a node. It looks at every key, so that it also covers those of later drivers.
// A value that stays passes, because an operator may have set it. old is nil for a new node.
func (c Caller) GuardNodeURLs(old, next *node.Node) error {
	if old == nil {
		old = &node.Node{}
	}
	if err := cmp.Or(c.guardMembers("driver_info", old.DriverInfo, next.DriverInfo), c.guardMembers("instance_info", old.InstanceInfo, next.InstanceInfo)); err != nil {
		return err
	}
	if err := c.guardImages(node.AgentImageKeys, old.DriverInfo, next.DriverInfo); err != nil {
		return err
	}
	return c.guardImages(node.InstanceImageKeys, old.InstanceInfo, next.InstanceInfo)
}

// guardImages refuses an image that a project writes into a node and may not use (A6).
func (c Caller) guardImages(keys []string, old, next map[string]any) error {
	if c.Who.System {
		return nil
	}
	for _, key := range keys {
		if text, _ := next[key].(string); text != "" && old[key] != text {
			if err := c.Preflight.MayName(context.Background(), c.ForServers(), key, text); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c Caller) guardMembers(field string, old, next map[string]any) error {
	if c.Who.System {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(next)) {
		text, _ := next[key].(string)
		noFile := field == "driver_info" && c.namesNoFile(key)
		if old[key] == text || noFile || c.Preflight.Guards(text) {
			continue
		}
		if err := c.GuardURL(field+"."+key, text); err != nil {
			return err
		}
	}
	return nil
}

// namesNoFile reports whether a key of driver_info is the BMC's address, which has a guard of its own, or the agent's proxy.
func (c Caller) namesNoFile(key string) bool {
	return key == "image_http_proxy" || key == "image_https_proxy" || slices.Contains(c.Hardware.Drivers().AddressKeys(), key)
}

// GuardProvisionURLs checks a provision request before anything is fetched for it. A deployment also checks the instance's stored URLs,
// which may be older than the setting. runbook says that the steps are a runbook's, which runbookFor has checked.
func (c Caller) GuardProvisionURLs(n *node.Node, m node.SetProvision, runbook bool) error {
	if m.Deploys() {
		info := n.InstanceInfo
		if m.Configdrive != nil {
			info = node.With(info, "configdrive", m.Configdrive)
		}
		if err := c.guardMembers("instance_info", nil, info); err != nil {
			return err
		}
	}
	if runbook {
		return nil
	}
	return c.GuardStepURLs(slices.Concat(m.CleanSteps, m.DeploySteps, m.ServiceSteps))
}

// GuardStepURLs checks the URLs in the arguments of steps.
func (c Caller) GuardStepURLs(steps []node.StepSpec) (err error) {
	for _, st := range steps {
		err = cmp.Or(err, c.guardArgument("step "+st.Interface+"."+st.Step, st.Args))
	}
	return err
}

func (c Caller) guardArgument(place string, v any) (err error) {
	switch v := v.(type) {
	case map[string]any:
		for _, item := range v {
			err = cmp.Or(err, c.guardArgument(place, item))
		}
	case []any:
		for _, item := range v {
			err = cmp.Or(err, c.guardArgument(place, item))
		}
	default:
		err = c.GuardURL(place, v)
	}
	return err
}
