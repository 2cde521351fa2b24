package program

import (
	"encoding/json"

	"6.5840/faultlab/host"
)

// Config assigns shards to groups, in the simulator's JSON format.
type Config struct {
	Num    int              `json:"num"`
	Shards []int            `json:"shards"`
	Groups map[int][]string `json:"groups"`
}

// ConfigIn decodes the configuration in a request from the simulator.
func ConfigIn(f host.Frame) Config {
	var c Config
	if err := json.Unmarshal(f.Parts[1], &c); err != nil {
		panic(err)
	}
	return c
}

// Text encodes the configuration for the simulator.
func (c Config) Text() []byte {
	text, err := json.Marshal(c)
	if err != nil {
		panic(err)
	}
	return text
}
