package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

const (
	readTimeout = 3 * time.Second
	// The last version of Fetch that names topics instead of their ids.
	fetchVersion = 12
)

// reader fetches from a node of its choice. A consumer would turn to the leader when a follower lacks an offset.
type reader struct{ client *kgo.Client }

// holding is what a replica has from its log start to its high watermark, by offset.
type holding struct {
	start, end int64
	records    map[int64]*kgo.Record
}

func newReader() *reader {
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.Fetch.Int16(), fetchVersion)
	return &reader{connect(kgo.MaxVersions(versions))}
}

func (r *reader) replicas(ctx context.Context, partition int32) ([]int32, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	metadata, err := kadm.NewClient(r.client).Metadata(ctx, *topic)
	nodes := metadata.Topics[*topic].Partitions[partition].Replicas
	if len(nodes) == 0 {
		return nil, errors.Join(errors.New("no replicas are known"), err)
	}
	return nodes, nil
}

// read reads a whole replica. `recent` is an offset that it has not deleted.
func (r *reader) read(ctx context.Context, node, partition int32, recent int64) (holding, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	bounds, err := r.fetch(ctx, node, partition, recent)
	if err != nil {
		return holding{}, err
	}
	held := holding{bounds.LogStartOffset, bounds.HighWatermark, map[int64]*kgo.Record{}}
	for offset := held.start; offset < held.end; {
		answer, err := r.fetch(ctx, node, partition, offset)
		if err != nil {
			return holding{}, err
		}
		options := kgo.ProcessFetchPartitionOpts{Offset: offset, Topic: *topic, Partition: partition}
		fetched, next := kgo.ProcessFetchPartition(options, answer, kgo.DefaultDecompressor(), nil)
		if fetched.Err != nil || next <= offset {
			return holding{}, errors.Join(fmt.Errorf("nothing follows offset %d of %d", offset, held.end), fetched.Err)
		}
		for _, record := range fetched.Records {
			if record.Offset < held.end {
				held.records[record.Offset] = record
			}
		}
		offset = next
	}
	return held, nil
}

func (r *reader) fetch(ctx context.Context, node, partition int32, offset int64) (*kmsg.FetchResponseTopicPartition, error) {
	asked := kmsg.NewFetchRequestTopicPartition()
	asked.Partition, asked.FetchOffset, asked.PartitionMaxBytes = partition, offset, 1<<20
	request := kmsg.NewPtrFetchRequest()
	request.Topics = []kmsg.FetchRequestTopic{{Topic: *topic, Partitions: []kmsg.FetchRequestTopicPartition{asked}}}
	response, err := request.RequestWith(ctx, r.client.Broker(int(node)))
	if err != nil {
		return nil, err
	}
	if len(response.Topics) == 0 || len(response.Topics[0].Partitions) == 0 {
		return nil, errors.Join(errors.New("the partition is not in the response"), kerr.ErrorForCode(response.ErrorCode))
	}
	answer := &response.Topics[0].Partitions[0]
	return answer, kerr.ErrorForCode(answer.ErrorCode)
}
