// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plot

import (
	"fmt"

	"ferrite/node"
	"ferrite/test/safety/internal/timeline"
)

// askWithImage sends a deployment or a rebuild in one message with the name of its image, as Ferrite's own operations do.
func (u *user) askWithImage(r timeline.Request, m node.SetProvision) {
	want := u.Clone()
	want.InstanceInfo = node.With(want.InstanceInfo, "image_name", any(fmt.Sprint("image", u.Outer)))
	m.Changes = &node.UpdateNode{Base: u.Outer, Want: want, Changed: []string{"instance_info"}}
	r.Text += " with a new image"

	outcome := "refused"
	if u.ask(r, m) {
		outcome = m.Event()
	}
	u.play.site.Reached[outcome+" with changes"]++
}
