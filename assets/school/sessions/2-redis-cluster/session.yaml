session: 2
day: 1
minutes: 180
shape: platform
timing: { warmUp: 10, review: 10, breaks: 15 }
title: { en: Redis Cluster, ar: Redis Cluster وتوزيع المفاتيح }
goal:
  en: You can build a cluster from empty nodes, explain a failover while it happens, and give a new node its share of the keys.
  ar: تستطيع أن تبني cluster من عقد فارغة، وأن تشرح الـ failover وهو يحدث، وأن تعطي عقدة جديدة نصيبها من المفاتيح.
sections:
  [keys, slots, many-commands, replicas, node-needs, create, health, failover, planned-failover, new-node, watching]
study: [following, sentinel]
review:
  - ask: { en: 'How does a client know which node has a key?', ar: كيف يعرف العميل العقدة التي لديها المفتاح؟ }
    answer:
      en: It computes the slot, one of 16,384, from the name of the key, and looks up the owner of that slot in its map. `MOVED` corrects the map.
      ar: يحسب من اسم المفتاح رقم الـ slot، وهو واحد من 16384، ثم يبحث عن مالكه في خريطته. والرد `MOVED` يصحح الخريطة.
  - ask: { en: 'Who votes in a failover?', ar: من يصوّت في الـ failover؟ }
    answer:
      en: The primaries that own slots. The replica needs a majority of them.
      ar: عقد primary التي تملك slots. وتحتاج عقدة replica إلى أغلبيتها.
  - ask: { en: 'What decides how long a failover takes?', ar: ما الذي يحدد مدة الـ failover؟ }
    answer:
      en: Mostly `cluster-node-timeout`. Agreeing and voting add a few seconds.
      ar: الإعداد `cluster-node-timeout` قبل غيره. ويضيف الاتفاق والتصويت ثوانيَ قليلة.
  - ask: { en: 'A new node gets no requests. Why?', ar: عقدة جديدة لا تصلها طلبات. لماذا؟ }
    answer:
      en: It owns no slots yet. Rebalance, and include empty primaries.
      ar: لأنها لا تملك slots بعد. نفّذ موازنة تشمل عقد primary الفارغة.
  - ask: { en: 'Can Redis lose a write that it has confirmed?', ar: هل يمكن أن يفقد Redis كتابة أكّدها؟ }
    answer:
      en: Yes. The primary confirms before its replica has the write.
      ar: نعم، فعقدة primary تؤكد الكتابة قبل أن تصل إلى عقدة replica.
sources:
  - https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/
  - https://redis.io/docs/latest/operate/oss_and_stack/management/scaling/
  - https://redis.io/docs/latest/commands/cluster-failover/
  - https://redis.io/docs/latest/commands/wait/
  - https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/
