chapter: redis
order: 3
screens: [topology, slots]
title:
  en: Add a node to a Redis Cluster
  ar: إضافة عقدة إلى Redis Cluster
when:
  en: A primary has no replica, or the cluster needs more memory.
  ar: ليس لعقدة primary عقدة replica، أو يحتاج الـ cluster إلى ذاكرة أكبر.
steps:
  - en: Start an empty Redis in cluster mode, with the same users as the others.
    ar: شغّل خادم Redis فارغًا بنمط cluster، وبمستخدمي بقية العقد أنفسهم.
  - en: Open **Add a Redis node**. Enter its address as the other nodes reach it, and choose its role.
    ar: افتح **إضافة عقدة Redis**. أدخل عنوانها كما تصل إليه بقية العقد، واختر دورها.
    go: '#/runbooks/redis.add-node'
  - en: A new primary has no slots yet. Assign some with **Rebalance the cluster**.
    ar: ليس لعقدة primary الجديدة slots بعد. أعطها نصيبها عبر **موازنة الـ cluster**.
    go: '#/runbooks/redis.rebalance'
commands:
  - run: marsad run redis.add-node server=<host:port> role=replica
    en: Adds a replica to the primary that has the fewest replicas.
    ar: يضيف عقدة replica إلى عقدة primary التي لها أقل عدد منها.
  - run: marsad run redis.remove-node node=<host:port>
    en: Removes a node that has no slots.
    ar: يخرج عقدة ليس لها slots.
trouble:
  - en: The server holds keys or belongs to another cluster. The plan rejects it.
    ar: في الخادم مفاتيح، أو ينتمي إلى cluster آخر. ترفضه الخطة.
  - en: The nodes cannot reach each other. Open the cluster bus port too, usually the client port plus 10000.
    ar: لا تتعارف العقد. تحتاج أيضًا إلى منفذ cluster bus، وهو عادةً منفذها مضافًا إليه 10000.
next: [rebalance]
keywords: [scale out]
more: [docs/redis.md#adding-and-removing-nodes]
