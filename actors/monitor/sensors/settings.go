// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sensors

import (
	"fmt"
	"time"

	"ferrite/notify"
)

// Settings is how sensors are collected: Ironic's group [sensor_data].
type Settings struct {
	Send       bool          `setting:"sensor_data.send_sensor_data"`            // false = nothing is read
	Interval   time.Duration `setting:"sensor_data.interval"`                    // between the beginnings of two rounds
	Workers    int           `setting:"sensor_data.workers"`                     // machines that are read at once
	Wait       time.Duration `setting:"sensor_data.wait_timeout"`                // how long a round may take; those that it did not reach come first in the next; 0 = no limit
	Undeployed bool          `setting:"sensor_data.enable_for_undeployed_nodes"` // not only nodes in state active
	Nodes      bool          `setting:"sensor_data.enable_for_nodes"`
	Conductor  bool          `setting:"sensor_data.enable_for_conductor"`    // figures of the conductor itself
	Types      []string      `setting:"sensor_data.data_types"`              // ALL = every one
	Topics     []string      `setting:"oslo_messaging_notifications.topics"` // of the messages
}

// Validate returns an error that names the invalid setting.
func (s Settings) Validate() error {
	switch e := (&notify.SensorEncoder{Topics: s.Topics}).Check(); {
	case !s.Send:
		return nil
	case s.Interval <= 0:
		return fmt.Errorf("sensor_data.interval is %s: wanted more than 0", s.Interval)
	case s.Workers < 1:
		return fmt.Errorf("sensor_data.workers is %d: wanted at least 1", s.Workers)
	case s.Wait < 0:
		return fmt.Errorf("sensor_data.wait_timeout is %s: wanted 0 or more", s.Wait)
	default:
		return e
	}
}

// Wanted reports whether anything is to be collected.
func (s Settings) Wanted() bool { return s.Send && (s.Nodes || s.Conductor) }
