// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"
)

const (
	subscriptions    = root + "/EventService/Subscriptions"
	maxSubscriptions = 8
)

func (v *vendor) eventRoutes(r routes) {
	service := object{"ServiceEnabled": true, "Subscriptions": link(subscriptions), "RegistryPrefixes": []string{"ResourceEvent"}}
	if !v.noEventTypes {
		service["EventTypesForSubscription"] = []string{"Alert", "StatusChange"}
	}
	r.static(root+"/EventService", service)
	r.list(subscriptions, func(c *call) []object { return c.subscriptions })
	r.post(subscriptions, (*call).subscribe)
	r.add(http.MethodDelete, subscriptions+"/*", func(c *call) answer {
		if !slices.ContainsFunc(c.subscriptions, c.named) {
			return notFound
		}
		return c.accept(func() { c.subscriptions = slices.DeleteFunc(c.subscriptions, c.named) })
	})
}

func (c *call) subscribe() answer {
	switch {
	case text(c.body, "Destination") == "":
		return missing("Destination")
	case c.body["Protocol"] != "Redfish":
		return badValue("Protocol", c.body["Protocol"])
	case c.noEventTypes && c.body["EventTypes"] != nil:
		return failure(http.StatusBadRequest, "Base.1.8.PropertyUnknown", "EventTypes is not known.", "EventTypes")
	case len(c.subscriptions) == maxSubscriptions:
		return failure(http.StatusServiceUnavailable, "Base.1.8.EventSubscriptionLimitExceeded", "No subscription is free.")
	}
	id := c.newID()
	c.subscribed.Store(true)
	a := c.accept(func() {
		c.subscriptions = append(c.subscriptions, merged(c.body, object{"Id": id, "HttpHeaders": []any{}}))
	})
	if a.status != http.StatusNoContent {
		return a
	}
	c.header.Set("Location", subscriptions+"/"+id)
	return answer{status: http.StatusCreated}
}

// powerChanged pushes an event to the BMC's subscribers, once and without retries.
func (s *Server) powerChanged(i int, on bool) {
	b, id := s.BMC(i), "ResourceEvent.1.3.ResourcePoweredOff"
	if on {
		id = "ResourceEvent.1.3.ResourcePoweredOn"
	}
	if !b.subscribed.Load() {
		return
	}
	go func() {
		b.mu.Lock()
		all := slices.Clone(b.subscriptions)
		b.mu.Unlock()
		event := object{"EventType": "Alert", "MessageId": id, "EventTimestamp": time.Now().Format(time.RFC3339), "OriginOfCondition": link(b.system)}
		for _, to := range all {
			body, _ := json.Marshal(object{"@odata.type": "#Event.v1_4_0.Event", "Context": to["Context"], "Events": []object{event}}) // plain values
			b.reach(http.MethodPost, text(to, "Destination"), body)
		}
	}()
}
