#include "sim/engine/line.h"

#include "protocol/base/list.h"
#include "protocol/base/panic.h"

rp_time_ns sim_line_transfer_ns(uint64_t size_bytes, uint64_t bytes_per_s)
{
    return bytes_per_s == 0 ? 0 : size_bytes * RP_NS_PER_S / bytes_per_s;
}

/* Gives every active flow its share of the time since the last call. The remainder of that division carries over
 * to the next call. */
static void advance_flows_to_now(struct sim_line *line)
{
    rp_time_ns now_ns = sim_event_queue_now(line->queue);
    if (line->flow_count == 0) {
        line->now_ns = now_ns;
        return;
    }
    if (now_ns == line->now_ns) {
        return;
    }
    uint64_t part_ns = (now_ns - line->now_ns) / line->flow_count;
    uint64_t left_ns = line->first->end_ns - line->served_ns;
    part_ns = part_ns < left_ns ? part_ns : left_ns;
    line->served_ns += part_ns;
    line->now_ns += part_ns * line->flow_count;
}

/* Returns how much of the flow's first load had not been transmitted when the link was last advanced. */
static uint64_t bytes_left(const struct sim_flow *flow)
{
    const struct sim_line *line = flow->line;
    const rp_time_ns left_ns = flow->end_ns - line->served_ns;
    return (left_ns * line->bytes_per_s + RP_NS_PER_S - 1) / RP_NS_PER_S;
}

static void deactivate_flow(struct sim_flow *flow)
{
    struct sim_line *line = flow->line;
    RP_QUEUE_REMOVE(line->first, line->last, flow);
    line->flow_count -= 1;
    if (line->flow_count == 0) {
        sim_meter_set(line->meter, 0);
    }
}

/* Starts transmitting the flow's first queued transfer. */
static void activate_flow(struct sim_flow *flow)
{
    struct sim_line *line = flow->line;
    flow->end_ns =
        line->served_ns + sim_line_transfer_ns(flow->first->size_bytes, line->bytes_per_s);
    struct sim_flow *before = line->last;
    while (before != NULL && before->end_ns > flow->end_ns) {
        before = before->previous;
    }
    RP_QUEUE_INSERT(line->first, line->last, before, flow);
    line->flow_count += 1;
    if (line->flow_count == 1) {
        sim_meter_set(line->meter, 1);
    }
}

static void on_transfer_complete(void *context, uint64_t argument);

static void on_step(void *context)
{
    on_transfer_complete(context, 0);
}

static void schedule_next_completion(struct sim_line *line)
{
    rp_time_ns due_ns = RP_TIME_NEVER;
    if (line->first != NULL) {
        due_ns = line->now_ns + (line->first->end_ns - line->served_ns) * line->flow_count;
    }
    const bool is_coarse = line->first != NULL && line->first->first->is_coarse;
    if (line->event != 0) {
        if (line->event_ns == due_ns && !is_coarse) {
            return;
        }
        sim_event_queue_cancel(line->queue, line->event);
        line->event = 0;
    }
    if (is_coarse) {
        const rp_time_ns now_ns = sim_event_queue_now(line->queue);
        line->step.run = on_step;
        line->step.context = line;
        sim_steps_arm(sim_event_queue_steps(line->queue), &line->step,
                      due_ns > now_ns ? due_ns : now_ns);
        return;
    }
    if (line->step.place != 0) {
        sim_steps_disarm(sim_event_queue_steps(line->queue), &line->step);
    }
    line->event_ns = due_ns;
    if (due_ns != RP_TIME_NEVER) {
        line->event = sim_event_queue_add(line->queue, due_ns, SIM_EVENT_NET, on_transfer_complete,
                                          line, line->number);
    }
}

static void dequeue_transfer(struct sim_load *load)
{
    struct sim_flow *flow = load->flow;
    load->flow = NULL;
    const bool is_first = flow->first == load;
    if (is_first) {
        advance_flows_to_now(flow->line);
        deactivate_flow(flow);
    }
    RP_QUEUE_REMOVE(flow->first, flow->last, load);
    if (is_first && flow->first != NULL) {
        activate_flow(flow);
    }
}

static void on_transfer_complete(void *context, uint64_t argument)
{
    (void)argument;
    struct sim_line *line = context;
    line->event = 0;
    advance_flows_to_now(line);
    while (line->first != NULL && line->first->end_ns == line->served_ns) {
        struct sim_load *load = line->first->first;
        RP_ASSERT(load->flow == line->first);
        dequeue_transfer(load);
        load->passed(load->context);
    }
    schedule_next_completion(line);
}

void sim_line_add(struct sim_line *line, struct sim_flow *flow, struct sim_load *load,
                  size_t size_bytes)
{
    RP_ASSERT(load->flow == NULL && (flow->first == NULL || flow->line == line));
    load->flow = flow;
    load->size_bytes = size_bytes;
    flow->line = line;
    RP_QUEUE_APPEND(flow->first, flow->last, load);
    if (flow->first == load) {
        advance_flows_to_now(line);
        activate_flow(flow);
        schedule_next_completion(line);
    }
}

void sim_line_remove(struct sim_load *load)
{
    if (load->flow != NULL) {
        struct sim_line *line = load->flow->line;
        dequeue_transfer(load);
        schedule_next_completion(line);
    }
}

void sim_line_move(struct sim_flow *flow, struct sim_line *target)
{
    struct sim_line *source = flow->line;
    RP_ASSERT(flow->first != NULL && source != target);
    advance_flows_to_now(source);
    flow->first->size_bytes = (size_t)bytes_left(flow);
    deactivate_flow(flow);
    schedule_next_completion(source);
    flow->line = target;
    advance_flows_to_now(target);
    activate_flow(flow);
    schedule_next_completion(target);
}

void sim_line_set_rate(struct sim_line *line, uint64_t bytes_per_s)
{
    advance_flows_to_now(line);
    for (struct sim_flow *flow = line->first; flow != NULL; flow = flow->next) {
        flow->end_ns = line->served_ns + sim_line_transfer_ns(bytes_left(flow), bytes_per_s);
    }
    line->bytes_per_s = bytes_per_s;
    if (line->meter != NULL && bytes_per_s != 0) {
        line->meter->size = bytes_per_s;
    }
    schedule_next_completion(line);
}
