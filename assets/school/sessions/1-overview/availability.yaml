minutes: 5
lights: [nginx, apps]
title: { en: What the nines cost, ar: ثمن التسعات }
text:
  en: |
    **Availability** is the share of time in which the service works. It is counted in nines, and each further nine leaves a tenth of the downtime.

    | Availability | Downtime in 30 days | Downtime in a year |
    | --- | --- | --- |
    | 99 % | 7.2 hours | 3.7 days |
    | 99.9 % | 43 minutes | 8.8 hours |
    | 99.99 % | 4.3 minutes | 53 minutes |

    Nobody wakes up, logs in and repairs a server in four minutes. A target of 99.99 % therefore means that failover has to be automatic.

    Two rules explain the shape of the platform. Parts that are **all needed** make the whole less available than any one of them, because their availabilities multiply. Parts that can **replace each other** make it more available, because all of them must fail at the same time.

    ::picture downtime

    The example assumes that each single server is available 99.9 % of the time.

    ::example nines

    A chain of three single servers is down for over two hours a month. With two of each, the arithmetic gives less than a minute. Real systems do worse, because a failover takes time and failures are seldom independent.
  ar: |
    **التوافر** هو حصة الوقت الذي تعمل فيه الخدمة. ويُعدّ بالتسعات، وكل تسعة إضافية تخفض مدة التوقف إلى العُشر.

    | التوافر بالمئة | التوقف في 30 يومًا | التوقف في سنة |
    | --- | --- | --- |
    | 99 | 7.2 ساعة | 3.7 يوم |
    | 99.9 | 43 دقيقة | 8.8 ساعة |
    | 99.99 | 4.3 دقيقة | 53 دقيقة |

    لا أحد يستيقظ ويسجّل دخوله ويصلح خادمًا في أربع دقائق. لذلك يعني هدف 99.99 بالمئة أن الـ failover يجب أن يكون تلقائيًا.

    وتفسّر شكلَ المنصة قاعدتان. الأجزاء التي **تلزم كلها** تجعل توافر المجموع أقل من توافر أي منها، لأن نسبها تُضرب بعضها في بعض. والأجزاء التي **ينوب بعضها عن بعض** ترفعه، لأن الخدمة لا تتوقف إلا إذا تعطلت كلها معًا.

    ::picture downtime

    يفترض المثال أن توافر كل خادم منفرد 99.9 بالمئة.

    ::example nines

    سلسلة من ثلاثة خوادم منفردة تتوقف أكثر من ساعتين في الشهر. ومع خادمين من كل نوع يعطي الحساب أقل من دقيقة. والأنظمة الحقيقية أسوأ من ذلك، لأن الـ failover يستغرق وقتًا، ولأن الأعطال قلّما تكون مستقلة.
mistake:
  en: |
    Counting two servers as independent when they share a machine, a power supply or a faulty release. They will fail together.
  ar: |
    اعتبار خادمين مستقلين وهما يتشاركان جهازًا أو مصدر كهرباء أو إصدارًا معيبًا. سيتعطلان معًا.
slides:
  - boxes:
      rows:
        - a: 99 %
          b: 99.9 %
          c: 99.99 %
        - d: { say: { en: 7.2 hours down in 30 days, ar: توقف 7.2 ساعات في 30 يومًا }, tone: bad }
          e: { say: { en: 43 minutes, ar: 43 دقيقة }, tone: warn }
          f: { say: { en: 4.3 minutes, ar: 4.3 دقائق }, tone: good }
      arrows: [{ from: a, to: d }, { from: b, to: e }, { from: c, to: f }]
    say:
      en: Each nine leaves a tenth of the downtime. Nobody repairs a server in four minutes, so failover must be automatic.
      ar: كل تسعة تُبقي عُشر مدة التوقف. ولا أحد يصلح خادمًا في أربع دقائق، فلا بد من failover تلقائي.
  - picture: downtime
    title: { en: Chains and stand-ins, ar: السلاسل والبدائل }
    say:
      en: Parts that are **all needed** lower availability. Parts that can **replace each other** raise it.
      ar: الأجزاء التي **تلزم كلها** تخفض التوافر. والتي **ينوب بعضها عن بعض** ترفعه.
  - example: nines
    title: { en: Do the arithmetic, ar: احسبها بنفسك }
    say:
      en: Each server is available 99.9 % of the time. How long is a chain of three down, and how long with two of each?
      ar: توافر كل خادم 99.9 %. كم تتوقف سلسلة من ثلاثة خوادم؟ وكم تتوقف مع خادمين من كل نوع؟
notes:
  en: |
    Ask how long the last outage in the trainees' own company lasted, and find it in the table. Then ask how many failovers of 15 seconds fit into a month at 99.99 %. About 17 do, but not one repair by hand.
  ar: |
    اسأل المتدربين كم دام آخر توقف في شركتهم، وابحث عنه في الجدول. ثم اسأل: كم عملية failover مدتها 15 ثانية يتسع لها شهر بتوافر 99.99 بالمئة؟ نحو 17 عملية، ولا يتسع لإصلاح يدوي واحد.
pictures:
  downtime:
    caption:
      {
        en: Minutes of downtime in 30 days. The part that runs only once dominates.,
        ar: دقائق التوقف في 30 يومًا. الجزء الذي لا بديل له هو الذي يحدد النتيجة.,
      }
    bars:
      - { label: { en: One of each, ar: واحد من كل نوع }, parts: [{ size: 129, say: '129', tone: bad }] }
      - {
          label: { en: 'One load balancer, two of the rest', ar: load balancer واحد واثنان من البقية },
          parts: [{ size: 43, say: '43', tone: warn }],
        }
      - { label: { en: Two of each, ar: اثنان من كل نوع }, parts: [{ size: 1, say: '0.1', tone: good }] }
examples:
  nines:
    js: |
      const one = 0.999;
      const pair = 1 - (1 - one) ** 2;
      const downtime = (share) => ((1 - share) * 30 * 24 * 60).toFixed(1) + ' minutes';

      // load balancer x application x database
      console.log('one of each:      ', downtime(one * one * one));
      console.log('one load balancer:', downtime(one * pair * pair));
      console.log('two of each:      ', downtime(pair * pair * pair));
    expect: ['129\.5 minutes', '43\.3 minutes', ' 0\.1 minutes']
