chapter: redis
order: 5
screens: [topology, slots]
title:
  en: Shrink a Redis Cluster
  ar: تصغير Redis Cluster
when:
  en: The cluster has more nodes than it needs, or you are retiring a machine. Clients stay online.
  ar: في الـ cluster عقد أكثر مما يحتاج، أو ستخرج إحدى الآلات من الخدمة. يواصل العملاء عملهم أثناء ذلك.
steps:
  - en: Open **Remove a Redis node**, and choose the node. A primary must be emptied first, so its plan offers **Migrate its slots to the others**.
    ar: افتح **إخراج عقدة Redis** واختر العقدة. على عقدة primary أن تسلّم الـ slots أولًا، ولذلك تعرض خطتها **انقل الـ slots منها إلى العقد الأخرى**.
    go: '#/runbooks/redis.remove-node'
  - en: Once it has no slots, it and its replicas may start to replicate from another primary. This is expected.
    ar: حين تخلو من الـ slots قد تتبع هي وعقد replica التابعة لها عقدة primary أخرى. وهذا طبيعي.
  - en: Run **Remove a Redis node** once for each node. Then you can stop those servers.
    ar: نفّذ **إخراج عقدة Redis** مرة لكل عقدة تخرج. بعدها يمكنك إيقاف تلك الخوادم.
    go: '#/runbooks/redis.remove-node'
commands:
  - run: marsad run redis.rebalance weights=<host:port>=0
    en: Moves all its slots to the other primaries.
    ar: ينقل كل الـ slots منها إلى بقية عقد primary.
  - run: marsad run redis.remove-node node=<host:port>
    en: Removes a node that has no slots.
    ar: يخرج عقدة ليس لها slots.
trouble:
  - en: The other primaries lack the memory for its keys. The plan says so before anything moves.
    ar: لا تتسع بقية عقد primary لمفاتيحها. تخبرك الخطة بذلك قبل نقل أي شيء.
next: [rebalance]
keywords: [scale in, decommission]
more: [docs/redis.md#adding-and-removing-nodes]
