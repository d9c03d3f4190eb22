/* The work of bench_queue.c on the event queue of ns-3; prints events a second, of the fastest of its
 * schedulers.
 *
 * usage: phold_ns3 PENDING plain|time-outs */
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <ns3/object-factory.h>
#include <ns3/simulator.h>
#include <random>
#include <vector>

namespace
{

constexpr uint64_t EVENT_COUNT = 1000000;

struct Phold {
    std::mt19937_64 random{1};
    std::vector<uint64_t> states;
    std::vector<ns3::EventId> timeouts;
    bool has_timeouts = false;
    uint64_t count = 0;

    void send(size_t object)
    {
        ns3::Simulator::Schedule(ns3::NanoSeconds(200000 + (random() >> 43)), &Phold::receive, this,
                                 object);
    }

    void receive(size_t object)
    {
        states[object] += 1;
        if (has_timeouts) {
            timeouts[object].Cancel();
            timeouts[object] =
                ns3::Simulator::Schedule(ns3::Seconds(10), &Phold::receive, this, object);
        }
        send(object);
        count += 1;
        if (count == EVENT_COUNT) {
            ns3::Simulator::Stop();
        }
    }
};

double rate_of(const char *scheduler, size_t object_count, bool has_timeouts)
{
    Phold phold;
    phold.states.resize(object_count);
    phold.timeouts.resize(object_count);
    phold.has_timeouts = has_timeouts;
    ns3::Simulator::SetScheduler(ns3::ObjectFactory(scheduler));
    for (size_t object = 0; object < object_count; object += 1) {
        phold.send(object);
    }
    std::clock_t began = std::clock();
    ns3::Simulator::Run();
    double took_s = static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;
    ns3::Simulator::Destroy();
    return static_cast<double>(phold.count) / took_s;
}

} // namespace

int main(int argument_count, char **arguments)
{
    if (argument_count != 3) {
        std::fputs("usage: phold_ns3 PENDING plain|time-outs\n", stderr);
        return 2;
    }
    double best = 0;
    for (const char *scheduler :
         {"ns3::PriorityQueueScheduler", "ns3::HeapScheduler", "ns3::MapScheduler"}) {
        best = std::max(best, rate_of(scheduler, std::strtoul(arguments[1], nullptr, 10),
                                      std::strcmp(arguments[2], "time-outs") == 0));
    }
    std::printf("%.0f\n", best);
    return 0;
}
