session: 8
day: 3
minutes: 180
shape: platform
timing: { warmUp: 5, review: 10, breaks: 15 }
title: { en: Finding the fault, ar: البحث عن العطل }
goal:
  en: You can go from a symptom to its cause by measuring, fix it, and show that it is gone.
  ar: تستطيع أن تصل من العَرَض إلى سببه بالقياس، وأن تصلحه، وأن تثبت أنه زال.
sections: [method, redis, blocking, connections, mongodb, runaway, network, primary-down, cluster-signs, new-addresses]
study: [indexes, long-lists]
review:
  - ask: { en: What do you ask before you change anything?, ar: ماذا تسأل قبل أن تغيّر شيئًا؟ }
    answer:
      en: What exactly is wrong, for whom, since when, and what changed at that time.
      ar: ما الخلل بالضبط، وعند من، ومنذ متى، وما الذي تغيّر حينها.
  - ask: { en: How do you recognize a missing index?, ar: كيف تعرف أن فهرسًا مفقود؟ }
    answer:
      en: The query examines far more documents than it returns, and its plan says `COLLSCAN`.
      ar: يفحص الاستعلام مستندات أكثر بكثير مما يعيد، ويظهر في خطته `COLLSCAN`.
  - ask: { en: The failover worked. Are you done?, ar: نجح الـ failover. هل انتهيت؟ }
    answer:
      en: No. The shard needs a replica again, and you need to know why the node stopped.
      ar: لا. يحتاج الـ shard إلى عقدة replica من جديد، وتحتاج أنت إلى معرفة سبب التوقف.
  - ask:
      en: All nodes have restarted at new addresses, and the cluster is down. What do you do?
      ar: أُعيد تشغيل كل العقد بعناوين جديدة، والـ cluster متوقف. ماذا تفعل؟
    answer:
      en: Introduce the nodes to each other with `CLUSTER MEET`. They still have their ids, slots and keys, so nothing needs to be reset.
      ar: عرّف العقد بعضها ببعض بالأمر `CLUSTER MEET`. فمعرّفاتها والـ slots والمفاتيح ما زالت عندها، ولا حاجة إلى إعادة ضبط شيء.
sources:
  - https://redis.io/docs/latest/operate/oss_and_stack/management/optimization/latency/
  - https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/
  - https://www.mongodb.com/docs/manual/tutorial/analyze-query-plan/
  - https://sre.google/sre-book/effective-troubleshooting/
